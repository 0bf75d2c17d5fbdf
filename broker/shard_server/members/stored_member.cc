#include "broker/shard_server/members/stored_member.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/replica/disk/recovery.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"
#include "storage/seal.h"

namespace godwit::shard_server {

namespace {

using membership::Record;

Bytes record_key() { return {std::byte{'M'}}; }

// A StoredGroup is whatever a store has of one group.
struct StoredGroup {
  std::optional<replica::Recovery> recovery;
  std::string damage;

  [[nodiscard]] bool exists() const { return recovery || !damage.empty(); }
  [[nodiscard]] bool has_taken_part() const {
    return !damage.empty() || (recovery && recovery->recovered.hard_state.term > raft::Term(0));
  }
};

class MemberOpening {
 public:
  MemberOpening(storage::Store& rows, storage::MarkerStore& markers, replica::CommitCycle& cycle,
                const MemberStart& start)
      : rows_(rows), markers_(markers), cycle_(cycle), start_(start), found_{.self = start.self} {}

  [[nodiscard]] Result<FoundMember, Misfit> open() {
    auto record = read_record(rows_, start_.self.shape);
    if (!record) {
      return fail(Misfit{.error = std::move(record.error().text)});
    }
    if (auto read = read_groups(); !read) {
      return fail(std::move(read.error()));
    }
    if (const auto misfit = *record ? misfit_of(**record) : misfit_of_earlier_store()) {
      return fail(*misfit);
    }
    if (start_.has_lost_writes && !planted(Mutant::kTrustsLostWrites)) {
      give_up_all();
    }
    found_.record = *record ? **std::move(record) : make_record();
    finish_drops();
    take_replicas();
    return std::move(found_);
  }

 private:
  [[nodiscard]] const std::vector<membership::Address>& seeds() const {
    return start_.self.shape.seeds;
  }
  // Returns the number of seeds if this node is none of them.
  [[nodiscard]] std::size_t own_index() const {
    return static_cast<std::size_t>(std::ranges::find(seeds(), start_.self.address) -
                                    seeds().begin());
  }
  [[nodiscard]] std::optional<Misfit> misfit_of(const membership::Address& address) const {
    return address == start_.self.address
               ? std::nullopt
               : std::optional(Misfit{Misfit::Kind::kOtherAddress, address});
  }

  [[nodiscard]] Result<void, Misfit> read_groups() {
    for (std::uint32_t group = 0; group < start_.self.shape.groups; ++group) {
      auto recovery = replica::recover(rows_, markers_, raft::GroupId(group));
      StoredGroup& stored = groups_.emplace_back();
      if (recovery) {
        stored.recovery = *std::move(recovery);
        stored.damage = stored.recovery ? replica::loss_of(*stored.recovery) : "";
      } else if (recovery.error().kind == storage::ErrorKind::kDamaged) {
        stored.damage = recovery.error().text;
      } else {
        return fail(Misfit{.error = recovery.error().text});
      }
    }
    return {};
  }

  [[nodiscard]] std::optional<Misfit> misfit_of(const Record& record) const {
    if (record.is_replaced()) {
      return Misfit{Misfit::Kind::kReplaced};
    }
    return record.state ? misfit_of(record.state->find_member(record.node)->address) : std::nullopt;
  }

  [[nodiscard]] bool is_earlier_store() const {
    return !groups_.front().exists() && std::ranges::any_of(groups_, &StoredGroup::exists);
  }

  // Before the meta group, the id of each replica was the place of its node.
  [[nodiscard]] std::optional<Misfit> misfit_of_earlier_store() const {
    const auto readable = std::ranges::find_if(
        groups_, [](const StoredGroup& group) { return group.recovery.has_value(); });
    if (!is_earlier_store() || readable == groups_.end()) {
      return std::nullopt;
    }
    const replica::Recovery& recovery = *readable->recovery;
    if (recovery.state.applied.configuration.members().size() != seeds().size() ||
        recovery.replica.value() - 1 >= seeds().size()) {
      return Misfit{Misfit::Kind::kMadeAlone};
    }
    return misfit_of(seeds()[recovery.replica.value() - 1]);
  }

  // The next start would not notice the loss again, so the markers have to remember it. Group 0
  // exists from then on, so a store without a record becomes that of an applicant.
  void give_up_all() {
    replica::mark_amnesiac(markers_, static_cast<std::uint32_t>(groups_.size()));
    for (StoredGroup& group : groups_) {
      group.damage = "the store has lost writes that were synced";
    }
  }

  // Writes the record of a store that has none. An earlier store that has never taken part is as
  // good as an empty one.
  [[nodiscard]] Record make_record() {
    const bool has_met_all = start_.known_disks.size() + 1 >= seeds().size();
    const bool is_member =
        is_earlier_store() && own_index() < seeds().size() && (has_met_all || has_taken_part());
    Record record;
    if (is_member) {
      record = {.node = NodeId(own_index() + 1), .state = state_of_earlier_store()};
    }
    storage::Batch batch;
    put_record(record, batch);
    if (!is_member) {
      rows_.write(batch, storage::Sync::kYes);
      return record;
    }
    const replica::NewReplica meta{membership::kMetaGroup, raft::ReplicaId(record.node.value()),
                                   record.state->placement.front()};
    cycle_.create(std::array{meta}, batch);
    new_meta_ = {.id = meta.replica, .generation = 0};
    new_meta_.recovered.applied.configuration = meta.members;
    return record;
  }

  // Every node derives the same first state, so the nodes need not agree on it.
  [[nodiscard]] membership::State state_of_earlier_store() const {
    std::vector<membership::DiskId> disks(seeds().size());
    for (const auto& [node, disk] : start_.known_disks) {
      if (node.value() >= 1 && node.value() <= disks.size()) {
        disks[node.value() - 1] = disk;
      }
    }
    disks.at(own_index()) = start_.self.disk;
    return membership::first_state({}, disks, start_.self.shape);
  }

  [[nodiscard]] bool has_taken_part() const {
    return std::ranges::any_of(groups_, &StoredGroup::has_taken_part);
  }

  // A crash may have left the marker of a dropped replica, or the space of its rows.
  void finish_drops() {
    storage::Batch removal;
    std::vector<raft::GroupId> unfinished;
    for (std::uint32_t number = 0; number < groups_.size(); ++number) {
      const raft::GroupId group(number);
      if (!is_elsewhere(found_.record, group) || planted(Mutant::kKeepsDroppedMarker)) {
        continue;
      }
      if (std::exchange(groups_[number], {}).exists()) {
        unfinished.push_back(group);
      }
      replica::remove_replica(removal, group);
      const storage::KeyRange state = all_generations(group);
      for (const storage::Table table : replica::kStateTables) {
        removal.remove_range(table, state.first, state.end);
      }
    }
    if (unfinished.empty()) {
      rows_.reclaim(removal);
    } else {
      cycle_.create({}, removal, unfinished);
    }
  }

  void take_replicas() {
    const bool is_empty = !found_.record.state && !found_.record.has_data;
    found_.self.has_remains = is_empty && has_taken_part();
    for (std::uint32_t number = 0; number < groups_.size(); ++number) {
      StoredGroup& stored = groups_[number];
      FoundReplica found{.group = raft::GroupId(number), .damage = std::move(stored.damage)};
      if (stored.recovery && found.damage.empty() && !is_empty) {
        cycle_.add(found.group, *stored.recovery);
        found.id = stored.recovery->replica;
        found.generation = stored.recovery->state.generation;
        found.recovered = std::move(stored.recovery->recovered);
      }
      found_.replicas.push_back(std::move(found));
    }
    if (new_meta_.id != raft::ReplicaId()) {
      found_.replicas.front() = std::move(new_meta_);
    }
  }

  storage::Store& rows_;
  storage::MarkerStore& markers_;
  replica::CommitCycle& cycle_;
  const MemberStart& start_;
  std::vector<StoredGroup> groups_;
  FoundReplica new_meta_;  // The replica of group 0, if this start has made it.
  FoundMember found_;
};

}  // namespace

Result<FoundMember, Misfit> open_member(storage::Store& rows, storage::MarkerStore& markers,
                                        replica::CommitCycle& cycle, const MemberStart& start) {
  return MemberOpening(rows, markers, cycle, start).open();
}

bool is_elsewhere(const Record& record, raft::GroupId group) {
  return record.state && record.state->is_spread() &&
         record.state->replica_on(group, record.node) == raft::ReplicaId();
}

void put_record(const Record& record, storage::Batch& batch) {
  Bytes value = membership::encode(record);
  storage::seal(record_key(), value);
  batch.put(storage::Table::kNode, record_key(), value);
}

void remove_record(storage::Batch& batch) { batch.remove(storage::Table::kNode, record_key()); }

Result<std::optional<Record>> read_record(const storage::Reader& rows,
                                          const membership::Shape& shape) {
  const auto row = rows.get(storage::Table::kNode, record_key());
  if (!row) {
    return fail(Error{row.error().text});
  }
  if (!*row) {
    return std::nullopt;
  }
  const auto value = storage::unseal(record_key(), **row);
  auto record = value ? membership::decode_record(*value, shape) : std::nullopt;
  if (!record) {
    return fail(Error{"the record of its membership is damaged"});
  }
  return record;
}

bool has_record(const storage::Reader& rows) {
  const auto row = rows.get(storage::Table::kNode, record_key());
  return row && *row;
}

}  // namespace godwit::shard_server
