#include "broker/shard_server/backup/backup_source.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/shard.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/members/stored_member.h"
#include "broker/shard_server/payloads/payloads.h"
#include "storage/seal.h"

namespace godwit::shard_server {

namespace {

std::string_view first_line_for(shard::Shard& shard) {
  bool needs_level_4 = shard.needs_level_4() || shard.wills().delayed_use().messages > 0;
  bool needs_level_3 = !shard.payloads().empty() || shard.lanes().has_slices_left() ||
                       shard.outboxes().has_ordered() || !shard.lanes().enrolled().empty() ||
                       shard.wills().letter_bytes() > 0 || shard.wills().has_grants() ||
                       !shard.sessions().grants().empty();
  shard.sessions().for_each([&](const shard::DurableSession& session) {
    needs_level_3 = needs_level_3 || session.row.is_counted ||
                    std::ranges::any_of(session.row.formers,
                                        [](const auto& one) { return !one.grant.empty(); });
    needs_level_4 = needs_level_4 || session.row.straight.queued > 0 ||
                    session.row.qos0_taken > 0 || !session.row.part.is_whole() ||
                    (session.row.refuses && shard::is_of_group(session.row.client_id)) ||
                    session.row.queued_qos0 != records::QueuedQos0::kNone;
  });
  if (needs_level_4) {
    return kThirdFormatFirstLine;
  }
  return needs_level_3 ? kSecondFormatFirstLine : kBackupFirstLine;
}

}  // namespace

Result<void> BackupSource::read_shard(const storage::Reader& rows, raft::LogIndex last) {
  const ShardId id(static_cast<std::uint16_t>(shards_.size()));
  const auto refuse = [&](std::string_view why) {
    return fail(Error{fmt::format("shard {}: {}", id.value(), why)});
  };
  ShardReplay replay(rows, {.shard = id,
                            .hash_key = hash_key_,
                            .is_clustered = header_.is_clustered,
                            .shard_count = header_.shard_count});
  Result<void> done = replay.load();
  done = done && !planted(Mutant::kBackupWithoutLog) ? replay.apply_log(rows, last) : done;
  if (!done) {
    return refuse(done.error().text);
  }
  replay.flush();  // This drops retained messages that have expired, with their payloads.
  shard::Shard& shard = replay.shard();
  if (const auto whole = check_payloads(rows, shard, {}); !whole) {
    return refuse(whole.error().text);
  }
  for (const records::PayloadRef& ref : shard.payloads().all()) {
    payloads_.try_emplace(ref, &rows);
  }
  first_line_ = std::max(first_line_, first_line_for(shard));
  std::vector<LaneEnds> lanes = replay.lanes();
  shards_.push_back({replay.finish(), std::move(lanes)});
  return {};
}

void BackupSource::skip_shard() {
  const ShardId id(static_cast<std::uint16_t>(shards_.size()));
  shards_.push_back({{id, {.generation = kNoGeneration}, std::make_unique<storage::Overlay>(rows_)},
                     std::vector<LaneEnds>(header_.shard_count)});
}

bool BackupSource::lies_between(std::span<const raft::LogPosition> before,
                                std::span<const raft::LogPosition> after) const {
  for (std::size_t shard = 0; shard < before.size(); ++shard) {
    const raft::LogPosition last = shards_.at(shard).replayed.state.applied.last;
    if (last.index < before[shard].index || last.term != after[shard].term) {
      return planted(Mutant::kBackupWithoutLog);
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
  const LaneEnds& outbox = shards_[sender].lanes[receiver];
  return !is_sender_ahead(outbox, lane) && !is_receiver_ahead(outbox, lane);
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
    const records::Keys keys(ShardId(static_cast<std::uint16_t>(receiver)),
                             its.replayed.state.generation);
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
    its.replayed.rows->push(std::move(batch));
  }
  return lost;
}

Result<std::optional<Bytes>> BackupSource::next_piece() {
  const auto [ref, rows] = *payloads_.begin();
  const auto piece = shard::read_piece(*rows, ref, next_piece_);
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
      chunks_.emplace(backup_chunks_of(std::move(shards_[next_shard_++].replayed)));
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
