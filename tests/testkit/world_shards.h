// The shards of a FrontWorld. This class does the work of a node's shard thread and commit thread,
// on a disk that may be older than this process.
#pragma once

#include <memory>
#include <stdexcept>
#include <vector>

#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/front/front.h"
#include "tests/testkit/node_kit.h"

namespace godwit::testkit {

// Describes a process that starts on the disk of earlier processes.
struct WorldProcess {
  shard_server::Disk& disk;
  std::uint8_t life = 1;  // Number of this process on the disk, from 1.
  Instant begins;
  shard_server::ServerLimits limits;
  replica::DriverOptions options = shard_server::test_driver_options();
};

// This is thrown if a node of a cluster refuses to start with its disk.
struct DiskRefused : std::runtime_error {
  DiskRefused() : std::runtime_error("the node refuses its disk") {}
};

class WorldShards final {
 public:
  static constexpr std::uint16_t kCount = shard_server::kShards;

  // `process` is null for the first process on a fresh disk. `now` refers to the world's clock.
  WorldShards(const WorldProcess* process, std::uint16_t thread_count, const Instant& now);

  // These serve nodes of a cluster: a test carries the traffic between the nodes (ServerNetwork),
  // and then reports that something has arrived.
  [[nodiscard]] shard_server::ShardServer& server() { return node_->server(); }
  [[nodiscard]] shard_server::NodeKit& kit() { return *node_; }
  void wake() { has_mail_ = true; }
  // From now on the caller runs the commit cycles, as slowly as its disk would.
  void leave_commits_to_caller() { commits_ = false; }

  // Introduces a front to the shards. Call it before the front has clients.
  void introduce(front::Front& front);
  void take(records::ShardMail& mail);
  // Returns whether any work is due.
  [[nodiscard]] bool due() const;
  // Runs a turn of the shard server or of the commit thread. If both have work, `commits` decides
  // which of them runs.
  void step(bool commits);
  // Takes the mail, runs until nothing is due, and returns the answers.
  [[nodiscard]] std::vector<records::Answers::One> run(records::ShardMail& mail);
  [[nodiscard]] std::vector<records::Answers::One> take_answers() { return node_->answers(); }
  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] const MetricSheet& metrics() const { return node_->metrics(); }
  // Writes all state that is only in memory, after the fronts have stopped.
  void finish();

 private:
  const Instant& now_;
  std::unique_ptr<shard_server::Disk> own_disk_;
  std::unique_ptr<shard_server::NodeKit> node_;
  bool has_mail_ = false;
  bool commits_ = true;
  bool is_clustered_ = false;
};

}  // namespace godwit::testkit
