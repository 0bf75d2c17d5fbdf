#include "broker/shard_server/backup/shard_replay.h"

#include <utility>

#include "broker/records/commands/command_codec.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/membership/state.h"

namespace godwit::shard_server {

replica::SnapshotSource backup_chunks_of(ReplayedShard shard) {
  const raft::LogPosition last = shard.state.applied.last;
  const raft::ReplicaId only(1);
  const raft::Message message{
      group_of(shard.id), only, only, last.term,
      raft::InstallSnapshot{{last, membership::first_configuration(1)}, {}}};
  return {replica::SnapshotId(shard.id.value() + 1U), message,
          replica::StoredState{std::move(shard.rows), shard.state}, &prefix_of};
}

Result<void> ShardReplay::load() {
  const Bytes key = replica::state_key(group_of(result_.id));
  const auto row = result_.rows->get(storage::Table::kNode, key);
  if (!row || !*row) {
    return fail(Error{row ? "its replica is missing" : row.error().text});
  }
  auto state = replica::read_state(key, **row);
  if (!state) {
    return fail(Error{state.error().text});
  }
  result_.state = *std::move(state);
  setup_.generation = result_.state.generation;
  const auto loaded = shard_.emplace(setup_, *result_.rows).load();
  return loaded ? Result<void>() : fail(Error{loaded.error().text});
}

Result<void> ShardReplay::apply_log(const storage::Reader& log, raft::LogIndex end,
                                    const std::function<void()>& applied) {
  const auto cursor =
      log.scan(storage::Table::kLog, replica::log_range(group_of(result_.id), next(last().index)));
  while (last().index < end) {
    const auto row = cursor->next();
    if (!row || !*row || replica::index_of((*row)->key) != next(last().index)) {
      return row ? Result<void>() : fail(Error{row.error().text});
    }
    const auto entry = replica::read_entry((*row)->key, (*row)->value);
    if (!entry) {
      return fail(Error{entry.error().text});
    }
    result_.state.applied.last = entry->position();
    if (entry->kind != raft::EntryKind::kCommand) {
      continue;
    }
    if (auto done = apply(entry->bytes()); !done) {
      return done;
    }
    if (applied) {
      applied();
    }
  }
  return {};
}

Result<void> ShardReplay::apply_new(records::Entry entry) {
  result_.state.applied.last.index = next(last().index);
  return apply(records::encode(std::move(entry)));
}

Result<void> ShardReplay::apply(ByteView entry) {
  shard::Effects effects;
  const auto applied = shard().apply(last().index.value(), entry, effects);
  return applied ? Result<void>() : fail(Error{applied.error().text});
}

std::vector<LaneEnds> ShardReplay::lanes() const {
  const shard::Shard& its = shard_.value();
  std::vector<LaneEnds> all;
  all.reserve(setup_.shard_count);
  for (std::uint16_t number = 0; number < setup_.shard_count; ++number) {
    const ShardId other(number);
    all.push_back({its.outboxes().last_done(other), its.outboxes().last(other),
                   its.lanes().last(records::lane_of(other)).value(),
                   its.lanes().served(records::lane_of(other)) != records::SessionNumber()});
  }
  return all;
}

ReplayedShard ShardReplay::finish() {
  shard_.reset();
  return std::move(result_);
}

}  // namespace godwit::shard_server
