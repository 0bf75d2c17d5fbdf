#include "broker/shard_server/backup/backup_source.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/shard.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/members/stored_member.h"
#include "broker/shard_server/payloads/payloads.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/membership/state.h"
#include "cluster/replica/disk/recovery.h"
#include "storage/seal.h"

namespace godwit::shard_server {

namespace {

Result<replica::StateRow> saved_state_of(const storage::Reader& rows, raft::GroupId group) {
  const Bytes key = replica::state_key(group);
  const auto row = rows.get(storage::Table::kNode, key);
  if (!row || !*row) {
    return fail(Error{row ? "its replica is missing" : row.error().text});
  }
  auto state = replica::read_state(key, **row);
  return state ? Result<replica::StateRow>(*std::move(state)) : fail(Error{state.error().text});
}

Result<void> apply_log(const storage::Reader& rows, shard::Shard& shard, raft::LogIndex end,
                       raft::LogPosition& last) {
  while (last.index < end) {
    const auto fetched = replica::read_entries(rows, group_of(shard.id()),
                                               {.first = next(last.index),
                                                .entries_max = end.value() - last.index.value(),
                                                .bytes_max = replica::kChunkBytes});
    if (!fetched || fetched->entries.empty()) {
      return fetched ? Result<void>() : fail(Error{fetched.error().text});
    }
    for (const raft::Entry& entry : fetched->entries) {
      last = entry.position();
      if (entry.kind != raft::EntryKind::kCommand) {
        continue;
      }
      shard::Effects effects;  // Whatever they would send is sent again after a start.
      if (auto applied = shard.apply(entry.index.value(), entry.bytes(), effects); !applied) {
        return fail(Error{std::move(applied.error().text)});
      }
    }
  }
  return {};
}

}  // namespace

Result<void> BackupSource::read_shard(raft::LogIndex last) {
  const ShardId id(static_cast<std::uint16_t>(shards_.size()));
  const auto refuse = [&](std::string_view why) {
    return fail(Error{fmt::format("shard {}: {}", id.value(), why)});
  };
  auto state = saved_state_of(rows_, group_of(id));
  if (!state) {
    return refuse(state.error().text);
  }
  ReadShard read{*std::move(state), std::make_unique<storage::Overlay>(rows_), {}};
  shard::Shard shard({.shard = id,
                      .generation = read.state.generation,
                      .hash_key = hash_key_,
                      .is_clustered = header_.is_clustered,
                      .shard_count = header_.shard_count},
                     *read.rows);
  if (const auto loaded = shard.load(); !loaded) {
    return refuse(loaded.error().text);
  }
  if (const auto applied = apply_log(rows_, shard, last, read.state.applied.last); !applied) {
    return refuse(applied.error().text);
  }
  for (std::uint16_t number = 0; number < header_.shard_count; ++number) {
    const ShardId other(number);
    read.lanes.push_back(
        {shard.outboxes().last_done(other), shard.outboxes().last(other),
         shard.lanes().last(records::lane_of(other)).value(),
         shard.lanes().served(records::lane_of(other)) != records::SessionNumber()});
  }
  read.rows->push(shard.flush());
  if (const auto whole = check_payloads(rows_, shard, {}); !whole) {
    return refuse(whole.error().text);
  }
  std::ranges::copy(shard.payloads().all(), std::inserter(payloads_, payloads_.end()));
  needs_scale_level_ = needs_scale_level_ || !payloads_.empty() ||
                       shard.lanes().has_slices_left() || shard.outboxes().has_ordered() ||
                       !shard.lanes().enrolled().empty();
  shards_.push_back(std::move(read));
  return {};
}

void BackupSource::skip_shard() {
  shards_.push_back({{.generation = kNoGeneration},
                     std::make_unique<storage::Overlay>(rows_),
                     std::vector<LaneEnds>(header_.shard_count)});
}

bool BackupSource::lies_between(std::span<const raft::LogPosition> before,
                                std::span<const raft::LogPosition> after) const {
  for (std::size_t shard = 0; shard < before.size(); ++shard) {
    const raft::LogPosition last = shards_.at(shard).state.applied.last;
    if (last.index < before[shard].index || last.term != after[shard].term) {
      return false;
    }
  }
  return true;
}

records::LaneSequence BackupSource::fitting(std::size_t sender, std::size_t receiver) const {
  const LaneEnds& outbox = shards_[sender].lanes[receiver];
  return std::clamp(shards_[receiver].lanes[sender].taken, outbox.done, outbox.sent);
}

bool BackupSource::fits(std::size_t sender, std::size_t receiver) const {
  const LaneEnds& lane = shards_[receiver].lanes[sender];
  return fitting(sender, receiver) == lane.taken &&
         (!lane.is_taking || lane.taken < shards_[sender].lanes[receiver].sent);
}

bool BackupSource::is_consistent() const {
  for (std::size_t receiver = 0; receiver < shards_.size(); ++receiver) {
    for (std::size_t sender = 0; sender < shards_.size(); ++sender) {
      if (!fits(sender, receiver)) {
        return false;
      }
    }
  }
  return true;
}

// A receiver that is behind would wait for ever for a message that its sender has dropped. One that
// is ahead would take its sender's next messages for repeats.
std::uint64_t BackupSource::make_consistent() {
  std::uint64_t lost = 0;
  for (std::size_t receiver = 0; receiver < shards_.size(); ++receiver) {
    ReadShard& its = shards_[receiver];
    const records::Keys keys(ShardId(static_cast<std::uint16_t>(receiver)), its.state.generation);
    storage::Batch batch;
    for (std::size_t sender = 0; sender < shards_.size(); ++sender) {
      if (fits(sender, receiver)) {
        continue;
      }
      const records::LaneSequence last = fitting(sender, receiver);
      const records::LaneSequence taken = std::exchange(its.lanes[sender].taken, last);
      its.lanes[sender].is_taking = false;
      lost += last > taken ? last.value() - taken.value() : 0;
      const Bytes key = keys.lane(records::lane_of(ShardId(static_cast<std::uint16_t>(sender))));
      Bytes row = records::encode(records::LaneRow{last});
      storage::seal(key, row);
      batch.put(storage::Table::kShard, key, row);
    }
    its.rows->push(std::move(batch));
  }
  return lost;
}

Result<std::optional<Bytes>> BackupSource::next_piece() {
  const records::PayloadRef ref = *payloads_.begin();
  const auto piece = shard::read_piece(rows_, ref, next_piece_);
  if (!piece) {
    return fail(piece.error());
  }
  if (++next_piece_ == ref.pieces()) {
    payloads_.erase(ref);
    next_piece_ = 0;
  }
  Bytes body;
  records::append_ref(body, ref);
  append(body, *piece);
  return backup_record(BackupRecordKind::kPiece, body);
}

Result<std::optional<Bytes>> BackupSource::next() {
  while (chunks_ || next_shard_ < shards_.size()) {
    if (!chunks_) {
      ReadShard& shard = shards_[next_shard_];
      const raft::LogPosition last = shard.state.applied.last;
      const raft::ReplicaId only(1);
      const raft::Message message{
          group_of(ShardId(next_shard_++)), only, only, last.term,
          raft::InstallSnapshot{{last, membership::first_configuration(1)}, {}}};
      chunks_.emplace(replica::SnapshotId(next_shard_), message,
                      replica::StoredState{std::move(shard.rows), shard.state}, &prefix_of);
    }
    const auto chunk = chunks_->next(kBackupBodyBytesMax);
    if (!chunk) {
      return fail(Error{chunk.error().text});
    }
    if (*chunk) {
      return backup_record(BackupRecordKind::kChunk, **chunk);
    }
    chunks_.reset();
  }
  if (!payloads_.empty()) {
    return next_piece();
  }
  if (std::exchange(has_ended_, true)) {
    return std::nullopt;
  }
  return backup_record(BackupRecordKind::kEnd, {});
}

}  // namespace godwit::shard_server
