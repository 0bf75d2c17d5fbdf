#include "broker/shard_server/backup/more_shards.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "base/check.h"
#include "broker/shard/maintenance/split.h"
#include "broker/shard_server/backup/shard_replay.h"
#include "broker/shard_server/common/settings.h"
#include "cluster/membership/state.h"
#include "cluster/replica/disk/commit_cycle.h"

namespace godwit::shard_server {
namespace {

// No client is connected, so a message passes few shards: to a member, and back to its group.
constexpr int kDrainRoundsMax = 100;

// Gives each destination what the outboxes of `from` hold for it, as the leaders would.
Result<void> drain_outboxes(ShardReplay& from, std::deque<ShardReplay>& all) {
  const shard::Shard& sender = from.shard();
  std::map<records::Destination, records::Entry> entries;
  sender.outboxes().for_each([&](const records::Destination& to, records::LaneSequence sequence,
                                 const records::OutboxRow& row) {
    entries[to].commands.emplace_back(
        records::PublishBatch{records::lane_of(sender.id()), sequence,
                              records::aged(row.message, sender.time() - row.time)});
  });
  records::Entry receipts;
  for (auto& [to, entry] : entries) {
    records::LaneSequence taken = sender.outboxes().last(to);  // No node has clients.
    if (const auto* id = std::get_if<ShardId>(&to)) {
      if (id->value() >= all.size()) {
        return fail(Error{"it has a message for a shard that does not exist"});
      }
      ShardReplay& receiver = all[id->value()];
      if (auto applied = receiver.apply_new(std::move(entry)); !applied) {
        return applied;
      }
      taken = receiver.shard().lanes().last(records::lane_of(sender.id())).value();
    }
    receipts.commands.emplace_back(records::OutboxDone{to, taken});
  }
  return from.apply_new(std::move(receipts));
}

Result<void> drain_all_outboxes(std::deque<ShardReplay>& all) {
  const auto is_drained = [](ShardReplay& one) { return one.shard().outboxes().bytes() == 0; };
  for (int round = 0; !std::ranges::all_of(all, is_drained); ++round) {
    if (round == kDrainRoundsMax) {
      return fail(Error{"its shards do not take the messages that they have for each other"});
    }
    for (ShardReplay& one : all) {
      if (auto drained = drain_outboxes(one, all); !drained) {
        return drained;
      }
    }
  }
  return {};
}

// Returns the last entry of each shard.
Result<std::vector<raft::LogPosition>> settle_store(storage::Store& rows, shard::ShardSetup setup) {
  std::deque<ShardReplay> all;
  Result<void> done;
  for (std::uint16_t number = 0; done && number < setup.shard_count; ++number) {
    setup.shard = ShardId(number);
    done = all.emplace_back(rows, setup).load();
  }
  done = done ? drain_all_outboxes(all) : done;
  if (!done) {
    return fail(std::move(done.error()));
  }
  std::vector<raft::LogPosition> ends;
  for (; !all.empty(); all.pop_front()) {
    rows.write(all.front().flush(), storage::Sync::kNo);
    ends.push_back(all.front().last());
  }
  return ends;
}

}  // namespace

Result<void> multiply_shards(storage::Store& rows, storage::MarkerStore& markers,
                             const BackupHeader& header, std::uint16_t count,
                             const HashKey& hash_key) {
  CHECK(count > header.shard_count && count % header.shard_count == 0);
  const auto ends = settle_store(rows, {.hash_key = hash_key,
                                        .is_clustered = header.is_clustered,
                                        .shard_count = header.shard_count});
  if (!ends) {
    return fail(ends.error());
  }
  BigEndianReader cluster(header.cluster);
  const shard::Split split{{cluster.number(8), cluster.number(8)}, header.shard_count, count};
  const raft::Configuration alone = membership::first_configuration(1);
  std::vector<replica::NewReplica> added;
  storage::Batch states;
  for (std::uint16_t number = 0; number < count; ++number) {
    const raft::GroupId group = group_of(ShardId(number));
    if (number >= header.shard_count) {
      added.push_back({group, raft::ReplicaId(1), alone});
    } else if (const auto done = shard::split_shard(rows, ShardId(number), split); !done) {
      return fail(Error{fmt::format("shard {}: {}", number, done.error().text)});
    }
    // Attachments are indexes of the log, so each part continues the log of its origin.
    const raft::LogPosition last = (*ends)[number % header.shard_count];
    replica::put_hard_state(states, group, {.term = last.term});
    replica::put_state(states, group, {shard::kSplitGeneration, {last, alone}, next(last.index)});
  }
  replica::CommitCycle(rows, markers).create(added, {});
  rows.write(states, storage::Sync::kYes);
  return {};
}

}  // namespace godwit::shard_server
