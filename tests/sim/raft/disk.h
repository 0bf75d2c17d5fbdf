// One node's disk with its faults, and the LogStore on it.
//
// Writes become durable in order, each after a delay. A crash keeps the synced writes and a prefix
// of the rest, as a write-ahead log does; synced data can be damaged afterwards. Saved states and
// compactions have no sync of their own: they go with the next write (P-15).
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "cluster/replica/ports/log_store.h"
#include "tests/sim/raft/image.h"
#include "tests/sim/raft/plan.h"
#include "tests/sim/raft/scheduler.h"

namespace godwit::sim {

class Disk final : public replica::LogStore {
 public:
  struct Events {
    std::function<void(replica::WriteNumber)> written;
    std::function<void(raft::GroupId, raft::Fetched)> fetched;
    std::function<void()> full;  // The process has to end.
  };
  Disk(const Plan& plan, Scheduler& scheduler, Chance& chance, Events events);

  // --- the port --------------------------------------------------------------------------------

  void write(replica::WriteNumber number, std::vector<replica::GroupWrite> writes) override;
  void fetch(raft::GroupId group, const raft::Fetch& fetch) override;
  void compact(raft::GroupId group, raft::LogIndex last) override;
  void mark(raft::GroupId group, raft::LogPosition durable) override;

  // --- outside the port ------------------------------------------------------------------------

  void create(raft::GroupId group, raft::ReplicaId replica);
  void erase(raft::GroupId group);
  // Writes the initial state of a group's founder, durable at once.
  void found(raft::GroupId group, const raft::Persist& beginning);
  void save(raft::GroupId group, SavedState state);
  // Returns the index of the newest saved state that would survive a crash.
  [[nodiscard]] raft::LogIndex saved(raft::GroupId group) const;
  // Returns null if the disk has nothing of that group.
  [[nodiscard]] const Image* image(raft::GroupId group) const;
  [[nodiscard]] const std::map<raft::GroupId, Image>& images() const { return images_; }

  // --- faults ----------------------------------------------------------------------------------

  // Simulates the end of the process: unsynced writes are lost, except for a prefix.
  void crash();
  // Loses the last synced write, as if it had been torn. Returns false and does nothing if the loss
  // could not be detected (docs/internals/raft.md, "What stays open").
  [[nodiscard]] bool lose_last_write();
  // Makes a random entry of the group's log unreadable; returns false if there is none.
  [[nodiscard]] bool damage(raft::GroupId group);
  void wipe();
  void set_slow(bool slow) { slow_ = slow; }
  void set_full(bool full) { full_ = full; }
  [[nodiscard]] bool is_full() const { return full_; }
  void heal();

 private:
  struct Saved {
    raft::GroupId group;
    raft::ReplicaId replica;
    SavedState state;
  };
  struct Compaction {
    raft::GroupId group;
    raft::ReplicaId replica;
    raft::LogIndex through;
  };
  // One write-ahead record.
  struct Record {
    replica::WriteNumber number;  // 0 means that no caller waits.
    std::vector<replica::GroupWrite> writes;
    std::vector<Saved> saved;
    std::vector<Compaction> compactions;
  };

  void schedule(Record record);
  void finish();
  void apply(const Record& record);
  void apply_marker(const Record& record);
  [[nodiscard]] Duration latency();
  [[nodiscard]] Image* find(raft::GroupId group, raft::ReplicaId replica);
  [[nodiscard]] raft::ReplicaId replica_of(raft::GroupId group) const;

  const Plan& plan_;
  Scheduler& scheduler_;
  Chance& chance_;
  Events events_;
  std::map<raft::GroupId, Image> images_;
  // The images before the last synced write, if that can be lost without a trace.
  std::optional<std::map<raft::GroupId, Image>> before_last_;
  std::deque<Record> pending_;  // Requested and not yet synced.
  Record riders_;               // Goes with the next write.
  std::uint64_t life_ = 0;      // Invalidates the events of an earlier process.
  bool slow_ = false;
  bool full_ = false;
  bool healed_ = false;
};

}  // namespace godwit::sim
