#include "cluster/replica/disk/commit_cycle.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/check.h"
#include "base/encoding/big_endian.h"
#include "cluster/replica/mutant.h"

namespace godwit::replica {
namespace {

// The batch is reused up to this size. Otherwise it would keep the memory of its largest write.
constexpr std::size_t kReusedBatchBytesMax = std::size_t{512} << 10U;

}  // namespace

bool wants_sync(std::span<const CommitWork> works) {
  return std::any_of(works.begin(), works.end(), [](const CommitWork& work) {
    return work.creation ||
           std::any_of(work.writes.begin(), work.writes.end(),
                       [](const GroupWrite& write) { return write.persist.writes(); });
  });
}

raft::Payload name_generation(std::uint32_t generation) {
  Bytes bytes;
  put_big_endian(bytes, generation, 4);
  return raft::make_payload(bytes);
}

std::uint32_t generation_of(const raft::InstallSnapshot& snapshot) {
  CHECK(snapshot.data != nullptr);
  BigEndianReader reader(*snapshot.data);
  const std::uint64_t generation = reader.number(4);
  CHECK(reader.ok() && reader.left() == 0);
  return static_cast<std::uint32_t>(generation);
}

CommitCycle::CommitCycle(storage::Store& store, storage::MarkerStore& markers)
    : store_(store), markers_(markers) {}

void CommitCycle::add(raft::GroupId group, const Recovery& recovery) {
  const bool added = replicas_
                         .emplace(group, Replica{.state = recovery.state,
                                                 .marker = recovery.marker,
                                                 .log_end = recovery.log_end})
                         .second;
  CHECK(added);
}

void CommitCycle::create(raft::GroupId group, raft::ReplicaId replica,
                         const raft::Configuration& members) {
  create(std::array{NewReplica{group, replica, members}});
}

void CommitCycle::create(std::span<const NewReplica> replicas, const storage::Batch& beside,
                         std::span<const raft::GroupId> dropped) {
  std::vector<storage::Marker> cleared;
  for (const raft::GroupId group : dropped) {
    replicas_.erase(group);
    remove_replica(batch_, group);
    cleared.push_back({group.value(), {}});
  }
  for (const NewReplica& one : replicas) {
    Replica created;
    created.state.applied.configuration = one.members;
    changed_markers_.insert(one.group);
    changed_states_.insert(one.group);
    replicas_.insert_or_assign(one.group, std::move(created));
    // A range that is removed slows later reads down, so an empty log is left alone.
    const storage::KeyRange log = log_range(one.group, raft::LogIndex(0));
    const auto first = store_.scan(storage::Table::kLog, log)->next();
    if ((!first || *first) && !planted(Mutant::kKeepsFormerLog)) {
      batch_.remove_range(storage::Table::kLog, log.first, log.end);
    }
    put_replica(batch_, one.group, one.replica);
    put_hard_state(batch_, one.group, {});
  }
  add_rows_of_replicas();
  batch_.append(beside);
  store_.write(batch_, storage::Sync::kYes);
  if (!cleared.empty()) {
    store_.reclaim(batch_);
    markers_.write(cleared, storage::Sync::kYes);
  }
  batch_.clear();
  // The markers are written last. A marker without rows would look like data loss, and a new marker
  // beside the rows of a former replica would hide that replica's loss. A crash before this line
  // leaves the former marker, which at worst makes the new replica look damaged.
  write_markers(storage::Sync::kYes);
}

CommitCycle::Replica& CommitCycle::replica(raft::GroupId group) {
  const auto found = replicas_.find(group);
  CHECK(found != replicas_.end());
  return found->second;
}

CycleReport CommitCycle::run(std::span<const CommitWork> works) {
  CycleReport report{.synced = wants_sync(works)};
  bool new_hard_state = false;
  for (const CommitWork& work : works) {
    // A mark names a position that was durable before this work, so also before anything that
    // replaces it here. Marks therefore go first.
    for (const Mark& mark : work.marks) {
      replica(mark.group).marker.acknowledged = mark.durable;
      changed_markers_.insert(mark.group);
    }
    for (const GroupWrite& write : work.writes) {
      new_hard_state = new_hard_state || write.persist.hard_state;
      add_write(write, report);
    }
    for (const StateWrite& write : work.states) {
      add_state(write);
    }
    for (const StagedRows& staged : work.staged) {
      batch_.append(staged.rows);
    }
    for (const storage::Batch* rows : work.rows) {
      batch_.append(*rows);
    }
    for (const Compaction& compaction : work.compactions) {
      add_compaction(compaction);
    }
  }
  add_rows_of_replicas();
  report.bytes = batch_.size_bytes();
  if (!batch_.empty()) {
    store_.write(batch_, report.synced && !planted(Mutant::kNeverSyncs) ? storage::Sync::kYes
                                                                        : storage::Sync::kNo);
    batch_.clear();
  }
  if (report.bytes > kReusedBatchBytesMax) {
    batch_ = {};
  }
  // A term or vote is synced to the marker before it is used (P-13); the log position may lag.
  write_markers(new_hard_state ? storage::Sync::kYes : storage::Sync::kNo);
  for (const CommitWork& work : works) {
    if (work.creation) {
      create(work.creation->replicas, work.creation->beside, work.creation->dropped);
    }
  }
  return report;
}

void CommitCycle::add_write(const GroupWrite& write, CycleReport& report) {
  Replica& to = replica(write.group);
  if (write.persist.snapshot) {
    add_snapshot(to, write.group, *write.persist.snapshot);
  }
  if (write.persist.hard_state) {
    put_hard_state(batch_, write.group, *write.persist.hard_state);
    to.marker.hard_state = *write.persist.hard_state;
    changed_markers_.insert(write.group);
  }
  if (!write.persist.entries.empty()) {
    add_entries(to, write);
    report.entries += write.persist.entries.size();
  }
}

void CommitCycle::add_snapshot(Replica& replica, raft::GroupId group,
                               const raft::InstallSnapshot& snapshot) {
  const raft::LogPosition last = snapshot.meta.last;
  const storage::KeyRange log = log_range(group, replica.state.log_first);
  batch_.remove_range(storage::Table::kLog, log.first, log.end);
  replica.state = {.generation = generation_of(snapshot),
                   .applied = snapshot.meta,
                   .log_first = next(last.index)};
  changed_states_.insert(group);
  replica.log_end = last.index;
  keep_marker_within(replica, group, last);
}

void CommitCycle::add_entries(Replica& replica, const GroupWrite& write) {
  const std::vector<raft::Entry>& entries = write.persist.entries;
  if (entries.front().index <= replica.log_end) {
    keep_marker_within(replica, write.group, entries.back().position());
  }
  remove_entries(batch_, write.group, entries.front().index, replica.log_end);
  for (const raft::Entry& entry : entries) {
    if (writes_entries_) {
      put_entry(batch_, write.group, entry);
    }
  }
  replica.log_end = entries.back().index;
}

void CommitCycle::keep_marker_within(Replica& replica, raft::GroupId group, raft::LogPosition end) {
  if (move_back(replica.marker, end)) {
    changed_markers_.insert(group);
    write_markers(storage::Sync::kYes);
  }
}

void CommitCycle::add_state(const StateWrite& write) {
  Replica& to = replica(write.group);
  // The rows of a replaced state are written too, because that state may still be read. They are
  // removed together with it.
  batch_.append(*write.rows);
  if (write.generation != to.state.generation && !planted(Mutant::kWritesReplacedState)) {
    return;
  }
  CHECK(write.applied.last.index >= to.state.applied.last.index);
  // An entry is applied only when it is committed and durable on this node, so its log record is in
  // this batch or an earlier one.
  CHECK(write.applied.last.index <= to.log_end);
  to.state.applied = write.applied;
  changed_states_.insert(write.group);
}

void CommitCycle::add_compaction(const Compaction& compaction) {
  Replica& of = replica(compaction.group);
  if (compaction.last < of.state.log_first) {
    return;
  }
  CHECK(compaction.last <= of.state.applied.last.index);
  remove_entries(batch_, compaction.group, of.state.log_first, compaction.last);
  of.state.log_first = next(compaction.last);
  changed_states_.insert(compaction.group);
}

void CommitCycle::add_rows_of_replicas() {
  for (const raft::GroupId group : std::exchange(changed_states_, {})) {
    put_state(batch_, group, replica(group).state);
  }
}

void CommitCycle::write_markers(storage::Sync sync) {
  std::vector<Bytes> bytes;  // `markers` points into these buffers.
  std::vector<storage::Marker> markers;
  bytes.reserve(changed_markers_.size());
  for (const raft::GroupId group : std::exchange(changed_markers_, {})) {
    markers.push_back({group.value(), bytes.emplace_back(encode_marker(replica(group).marker))});
  }
  if (!markers.empty()) {
    markers_.write(markers, sync);
  }
}

}  // namespace godwit::replica
