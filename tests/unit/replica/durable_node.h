// DurableNode is the only member of one group, on stores in memory whose power can be cut. It has a
// driver, the commit cycle, and a state machine that stores each proposal as a row.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/replica/disk/commit_queue.h"
#include "cluster/replica/driver.h"
#include "storage/memory_marker_store.h"
#include "storage/overlay.h"
#include "tests/testkit/lossy_store.h"

namespace godwit::replica {

// The disk survives the node.
struct Disk {
  storage::LossyStore store;
  storage::MemoryMarkerStore markers;
};

class DurableNode final : public Transport,
                          public StateMachine,
                          public Observer,
                          public Clock,
                          public Random {
 public:
  static constexpr raft::GroupId kGroup{1};

  // Starts from the content of the disk. A new disk gets a replica.
  explicit DurableNode(Disk& disk);

  // Returns false if the node is not the leader.
  bool propose(std::string_view text);
  // Runs a turn of the shard thread, which applies and acknowledges the committed entries.
  void turn();
  // Hands the current state to the commit thread.
  void save();
  // Runs the commit thread, which writes the gathered work as one batch.
  void run_cycle();
  // Advances the time until the node leads.
  void lead();

  [[nodiscard]] const std::vector<std::string>& acknowledged() const { return acknowledged_; }
  // Returns the values of the state's rows, including those that are not written yet.
  [[nodiscard]] std::vector<std::string> state() const;
  [[nodiscard]] const std::optional<Recovery>& recovery() const { return recovery_; }
  [[nodiscard]] const raft::Raft& raft() const { return *driver_->find(kGroup); }

  void send(NodeId /*to*/, Frame /*frame*/) override {}
  void send_snapshot(NodeId /*to*/, raft::Message /*message*/) override {}
  void apply(raft::GroupId group, const raft::Entry& entry,
             const raft::Configuration& configuration) override;
  raft::LogIndex durable(raft::GroupId /*group*/) override { return saved_; }
  std::optional<raft::InstallSnapshot> snapshot(raft::GroupId /*group*/) override { return {}; }
  void install(raft::GroupId /*group*/, const raft::InstallSnapshot& /*snapshot*/) override {}
  void role_changed(raft::GroupId /*group*/, const raft::RoleChange& /*change*/) override {}
  void read_ready(raft::GroupId /*group*/, raft::ReadToken /*token*/) override {}
  void read_lost(raft::GroupId /*group*/, raft::ReadToken /*token*/) override {}
  [[nodiscard]] Instant now() const override { return now_; }
  [[nodiscard]] std::uint64_t next_u64() override { return 0; }

 private:
  // Describes a cycle that is on disk, but that the shard thread does not know of yet.
  struct Done {
    WriteNumber number;
    std::size_t states = 0;
    raft::LogIndex saved;
  };

  std::optional<Recovery> recovery_;
  storage::Overlay overlay_;
  CommitQueue queue_;
  CommitCycle cycle_;
  MetricSheet sheet_;
  raft::Probe probe_{sheet_};
  std::unique_ptr<Driver> driver_;
  Instant now_{};
  std::vector<CommitWork> gathered_;
  std::vector<Done> done_;
  storage::Batch dirty_;  // Applied, in no layer yet.
  raft::SnapshotMeta applied_;
  raft::LogIndex saved_;
  std::vector<std::string> acknowledged_;
};

}  // namespace godwit::replica
