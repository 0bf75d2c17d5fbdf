// A SimBackup takes one backup in steps, as broker/node/shards/backup does, and restores it as
// `godwit restore` does. It must have all that was acknowledged before its construction.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/shard_server/backup/backup_format.h"
#include "tests/testkit/front_world.h"
#include "tests/testkit/node_kit.h"

namespace godwit::cluster_sim {

struct BackupNodes {
  std::size_t places = 0;
  std::function<testkit::FrontWorld*(std::size_t)> node;  // Null: it is down or frozen.
  std::function<shard_server::Disk&(std::size_t)> disk;
  std::function<bool(std::size_t, std::size_t)> reaches;
  HashKey placement_key;
};

class SimBackup {
 public:
  struct Restored {
    std::string topic;
    std::string payload;
    mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
    bool retain = false;
  };

  // The node at `place` makes the backup. It fails if that node ends, freezes or takes 15 s.
  SimBackup(BackupNodes nodes, std::size_t place);
  ~SimBackup();

  void step();
  // Call this before any node is destroyed.
  void process_ended(std::size_t place);
  [[nodiscard]] bool is_over() const { return is_taken() || !failure_.empty(); }
  [[nodiscard]] bool is_taken() const { return !file_.empty(); }
  // Says why the backup was refused or has failed.
  [[nodiscard]] const std::string& failure() const { return failure_; }

  // Restores the backup for a single node. Returns all that this anonymous session gets there, and
  // then the retained messages of kept/#. Throws std::runtime_error if anything fails.
  [[nodiscard]] std::vector<Restored> restore_and_read(std::string_view client_id);

 private:
  class Gathering;
  using Positions = std::vector<raft::LogPosition>;

  // Returns how far the replicas have applied, once that covers the time `until`.
  [[nodiscard]] std::optional<Positions> applied_after(Instant until) const;
  void read_own_store(Instant now);
  void end(Result<Bytes> outcome);

  const BackupNodes nodes_;
  const std::size_t place_;
  shard_server::BackupHeader header_;
  Instant began_;
  Duration wall_ahead_{};

  std::unique_ptr<Gathering> gathering_;  // Only a spread cluster has it.
  std::optional<Positions> before_;
  std::unique_ptr<storage::Reader> view_;
  Instant viewed_;
  int views_ = 0;

  Bytes file_;
  std::string failure_;
};

}  // namespace godwit::cluster_sim
