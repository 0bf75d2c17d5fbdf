#include "broker/shard_server/members/store_conversion.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <utility>

#include "broker/records/commands/command_codec.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/members/stored_member.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/replica/disk/recovery.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"
#include "storage/overlay.h"

namespace godwit::shard_server {

namespace {

// The only replica of a single node, and of the first node of a cluster, has this id.
constexpr raft::ReplicaId kOnlyReplica{1};

// Returns whether this replica alone decides what is committed, so that its whole log is.
bool votes_alone(const replica::Recovery& recovery) {
  std::optional<raft::Configuration> latest = recovery.recovered.applied.configuration;
  for (const raft::Entry& entry : recovery.recovered.entries) {
    if (entry.kind == raft::EntryKind::kConfiguration) {
      const auto decoded = raft::Configuration::decode(entry.bytes());
      latest = decoded ? std::optional(*decoded) : std::nullopt;
    }
  }
  return latest && !latest->joint() && latest->voters().size() == 1 &&
         latest->is_voter(recovery.replica);
}

// A ConvertedShard holds one shard from its recovery until its rows are in the batch.
class ConvertedShard {
 public:
  ConvertedShard(ShardId id, const storage::Reader& rows, const Conversion& conversion)
      : id_(id), conversion_(conversion), overlay_(rows) {}

  // Applies the log in the former mode, and the first entry in the new one.
  [[nodiscard]] Result<void, shard::ApplyError> convert(const storage::MarkerStore& markers,
                                                        shard::GroupSet& wanted) {
    auto recovery = replica::recover(overlay_, markers, group_of(id_));
    if (!recovery || !*recovery) {
      return fail(shard::ApplyError{recovery ? "it is missing" : recovery.error().text});
    }
    if (std::string loss = replica::loss_of(**recovery); !loss.empty()) {
      return fail(shard::ApplyError{std::move(loss)});
    }
    if (!votes_alone(**recovery)) {
      return fail(shard::ApplyError{"it counts on the votes of other nodes"});
    }
    generation_ = (*recovery)->state.generation;
    last_ = replica::end_of((*recovery)->recovered);
    const shard::ModeChange& change = conversion_.change;
    auto done = load(change.to_cluster == conversion_.is_restored);
    done = done ? replay((*recovery)->recovered.entries) : done;
    if (done && !shard_->lanes().lost().empty()) {
      done = append({});  // This gives the sessions the epochs that the next entries name.
    }
    if (done && conversion_.is_restored) {
      shard::forget_receipts(*shard_);
      done = append(shard::release_entry(*shard_, change));
    }
    done = done ? append(shard::last_entry(*shard_, change)) : done;
    if (!done || conversion_.is_restored) {
      return done;
    }
    former_rows_ = &overlay_.push(shard_->flush());
    done = load(change.to_cluster);
    return done ? append(shard::first_entry(*shard_, change, wanted)) : done;
  }

  void write(const shard::GroupSet& wanted, storage::Batch& batch) {
    if (!conversion_.is_restored) {
      shard::adapt_groups(*shard_, conversion_.change, wanted);
      batch.append(*former_rows_);
    }
    batch.append(shard_->flush());
    const raft::GroupId group = group_of(id_);
    const storage::KeyRange log = replica::log_range(group, raft::LogIndex(0));
    batch.remove_range(storage::Table::kLog, log.first, log.end);
    replica::put_replica(batch, group, kOnlyReplica);
    replica::put_state(batch, group,
                       {.generation = generation_,
                        .applied = {last_, membership::first_configuration(1)},
                        .log_first = next(last_.index)});
  }

 private:
  [[nodiscard]] Result<void, shard::ApplyError> load(bool is_clustered) {
    shard_.emplace(shard::ShardSetup{.shard = id_,
                                     .generation = generation_,
                                     .hash_key = conversion_.hash_key,
                                     .is_clustered = is_clustered,
                                     .shard_count = conversion_.change.shard_count},
                   overlay_);
    return shard_->load();
  }

  // Whatever the effects would have sent is sent again after a start, so they are not needed.
  [[nodiscard]] Result<void, shard::ApplyError> apply(raft::LogIndex index, ByteView entry) {
    shard::Effects effects;
    return shard_->apply(index.value(), entry, effects);
  }

  [[nodiscard]] Result<void, shard::ApplyError> replay(const std::vector<raft::Entry>& entries) {
    for (const raft::Entry& entry : entries) {
      if (entry.kind != raft::EntryKind::kCommand || planted(Mutant::kConvertsWithoutLog)) {
        continue;
      }
      if (auto applied = apply(entry.index, entry.bytes()); !applied) {
        return applied;
      }
    }
    return {};
  }

  [[nodiscard]] Result<void, shard::ApplyError> append(records::Entry entry) {
    last_.index = next(last_.index);
    return apply(last_.index, records::encode(std::move(entry)));
  }

  const ShardId id_;
  const Conversion& conversion_;
  storage::Overlay overlay_;
  std::uint32_t generation_ = 0;
  raft::LogPosition last_;
  std::optional<shard::Shard> shard_;
  const storage::Batch* former_rows_ = nullptr;  // The overlay owns them.
};

Result<void> check_row_sizes(const storage::Reader& rows, std::size_t bytes_max) {
  for (const storage::Table table : replica::kStateTables) {
    const auto cursor = rows.scan(table, {});
    for (auto row = cursor->next(); !row || *row; row = cursor->next()) {
      if (!row) {
        return fail(Error{row.error().text});
      }
      if ((*row)->value.size() > bytes_max) {
        return fail(Error{fmt::format(
            "it holds a message of {} MiB, which is more than a cluster replicates. Let its "
            "subscribers fetch it, or clear it if it is retained",
            (*row)->value.size() >> 20U)});
      }
    }
  }
  return {};
}

// The former cluster's meta group must leave no state that the new one would take for its own.
void make_meta_replica(storage::Store& rows, storage::MarkerStore& markers) {
  storage::Batch former;
  const storage::KeyRange all = all_generations(membership::kMetaGroup);
  former.remove_range(storage::Table::kShard, all.first, all.end);
  replica::CommitCycle(rows, markers)
      .create(std::array{replica::NewReplica{membership::kMetaGroup, kOnlyReplica,
                                             membership::first_configuration(1)}},
              former);
}

}  // namespace

StoreMode mode_of(const storage::Reader& rows, const storage::MarkerStore& markers,
                  std::uint16_t shard_count) {
  if (has_record(rows)) {
    // The addresses of the seeds do not matter here.
    const auto record = read_record(rows, {{"1", "2", "3"}, shard_count + 1U});
    const bool is_only = record && *record &&
                         ((*record)->has_data || ((*record)->state && !(*record)->is_replaced() &&
                                                  (*record)->state->nodes.size() == 1));
    return is_only ? StoreMode::kOnlyMember : StoreMode::kOther;
  }
  const auto first = replica::recover(rows, markers, group_of(ShardId()));
  return first && *first && (*first)->recovered.applied.configuration.members().size() == 1
             ? StoreMode::kAlone
             : StoreMode::kOther;
}

Result<void> convert_store(storage::Store& rows, storage::MarkerStore& markers,
                           const Conversion& conversion) {
  std::deque<ConvertedShard> shards;
  shard::GroupSet wanted;
  for (std::uint16_t number = 0; number < conversion.change.shard_count; ++number) {
    ConvertedShard& one = shards.emplace_back(ShardId(number), rows, conversion);
    if (const auto converted = one.convert(markers, wanted); !converted) {
      return fail(Error{fmt::format("shard {}: {}", number, converted.error().text)});
    }
  }
  storage::Batch batch;
  for (; !shards.empty(); shards.pop_front()) {
    shards.front().write(wanted, batch);
  }
  if (!conversion.change.to_cluster) {
    remove_record(batch);
    rows.write(batch, storage::Sync::kYes);
    return {};
  }
  put_record({.has_data = true}, batch);
  storage::Overlay after(rows);
  const storage::Batch& all = after.push(std::move(batch));
  if (auto fits = check_row_sizes(after, conversion.row_bytes_max); !fits) {
    return fits;
  }
  make_meta_replica(rows, markers);  // A single node does not look at it.
  rows.write(all, storage::Sync::kYes);
  return {};
}

}  // namespace godwit::shard_server
