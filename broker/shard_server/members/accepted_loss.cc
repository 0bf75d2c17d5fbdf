#include "broker/shard_server/members/accepted_loss.h"

#include <memory>
#include <utility>

#include "broker/records/commands/command_codec.h"
#include "broker/shard/maintenance/change_mode.h"
#include "broker/shard_server/common/settings.h"

namespace godwit::shard_server {
namespace {

// A shard that cannot be read needs no entry, because the start refuses it and says why.
records::Entry entry_after_loss(const LossOfShard& loss, const replica::Recovery& recovery,
                                const storage::Reader& rows) {
  shard::Shard state({.shard = loss.shard,
                      .generation = recovery.state.generation,
                      .hash_key = loss.hash_key,
                      .shard_count = loss.shard_count},
                     rows);
  if (!state.load()) {
    return {};
  }
  for (const raft::Entry& entry : recovery.recovered.entries) {
    shard::Effects effects;
    if (entry.kind == raft::EntryKind::kCommand &&
        !state.apply(entry.index.value(), entry.bytes(), effects)) {
      return {};
    }
  }
  // The next entry begins by ending lost connections, which changes the epochs that it must name.
  shard::Effects effects;
  const raft::LogIndex index = next(replica::end_of(recovery.recovered).index);
  return state.apply(index.value(), records::encode(records::Entry()), effects)
             ? shard::new_lives_entry(state)
             : records::Entry();
}

}  // namespace

void accept_loss_of(const LossOfShard& loss, replica::Recovery recovery, storage::Store& rows,
                    storage::MarkerStore& markers) {
  const raft::GroupId group = group_of(loss.shard);
  if (records::Entry entry = entry_after_loss(loss, recovery, rows); !entry.commands.empty()) {
    const raft::LogPosition last = replica::end_of(recovery.recovered);
    recovery.recovered.entries.push_back(
        {.term = last.term,
         .index = next(last.index),
         .payload = std::make_shared<const Bytes>(records::encode(std::move(entry)))});
    // The entry must not close a hole, or those behind it would count again.
    const storage::KeyRange behind = replica::log_range(group, next(next(last.index)));
    storage::Batch batch;
    batch.remove_range(storage::Table::kLog, behind.first, behind.end);
    replica::put_entry(batch, group, recovery.recovered.entries.back());
    rows.write(batch, storage::Sync::kYes);
  }
  replica::accept_loss(rows, markers, group, recovery);
}

}  // namespace godwit::shard_server
