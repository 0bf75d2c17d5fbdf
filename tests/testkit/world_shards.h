// The shards of a FrontWorld: what the thread that has the shard server, and the commit thread, do
// in a node. On a disk that may be older than this process.
#pragma once

#include <memory>
#include <vector>

#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/front/front.h"
#include "tests/testkit/node_kit.h"

namespace godwit::testkit {

// A process that finds what earlier ones have left.
struct WorldProcess {
  shard_server::Disk& disk;
  std::uint8_t life = 1;  // The how manieth on it.
  Instant begins;
  shard_server::ServerLimits limits;
  replica::DriverOptions options = shard_server::test_driver_options();
};

class WorldShards final {
 public:
  static constexpr std::uint16_t kCount = shard_server::kShards;

  // `process`: null for the first on a disk of its own. `now` is the world's, and moves.
  WorldShards(const WorldProcess* process, std::uint16_t thread_count, const Instant& now);

  // Of a node that has others: a test moves what they say to each other (ServerNetwork), and then
  // says that something has come.
  [[nodiscard]] shard_server::ShardServer& server() { return node_->server(); }
  [[nodiscard]] shard_server::NodeKit& kit() { return *node_; }
  void wake() { has_mail_ = true; }

  // Before it has clients.
  void introduce(front::Front& front);
  void take(records::ShardMail& mail);
  // Something waits to be done.
  [[nodiscard]] bool due() const;
  // A turn of the shard server, or one of the commit thread. If both have something to do,
  // `commits` says who is faster.
  void step(bool commits);
  [[nodiscard]] std::vector<records::Answers::One> take_answers() { return node_->answers(); }
  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] const MetricSheet& metrics() const { return node_->metrics(); }
  // The fronts have stopped: all that is in memory only is written.
  void finish();

 private:
  const Instant& now_;
  std::unique_ptr<shard_server::Disk> own_disk_;
  std::unique_ptr<shard_server::NodeKit> node_;
  bool has_mail_ = false;
  bool is_clustered_ = false;
};

}  // namespace godwit::testkit
