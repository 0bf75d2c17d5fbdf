#include "broker/shard_server/backup/backup_holder.h"

#include <algorithm>
#include <utility>

#include "broker/shard/store/payload_rows.h"
#include "broker/shard_server/backup/backup_format.h"

namespace godwit::shard_server {
namespace {

std::string backup_answer(BackupAnswerKind kind, std::string_view bytes) {
  return std::string(1, static_cast<char>(kind)).append(bytes);
}

Result<Bytes> next_backup_chunk(std::optional<replica::SnapshotSource>& chunks) {
  if (!chunks) {
    return fail(Error{"no shard is open"});
  }
  auto chunk = chunks->next(kBackupBodyBytesMax);
  if (chunk && *chunk) {
    return **std::move(chunk);
  }
  chunks.reset();
  return chunk ? Result<Bytes>() : fail(Error{chunk.error().text});
}

}  // namespace

std::string BackupHolder::answer(std::string_view text, Instant now) {
  using enum BackupQuestion::Kind;
  const auto question = decode_question(text);
  if (!question) {
    return backup_answer(BackupAnswerKind::kError, "it cannot read the question");
  }
  if (question->kind == kBegin || question->kind == kEnd) {
    backups_.erase(question->backup);
  } else if (!backups_.contains(question->backup)) {
    return backup_answer(BackupAnswerKind::kError,
                         "it has restarted, or has given this backup up for newer ones");
  }
  if (question->kind == kEnd) {
    return backup_answer(BackupAnswerKind::kLastPart, {});
  }
  if (question->kind == kBegin && backups_.size() == kBackupsMax) {
    backups_.erase(
        std::ranges::min_element(backups_, {}, [](const auto& one) { return one.second.asked; }));
  }
  Backup& backup = backups_[question->backup];
  backup.asked = now;
  if (question->serial > backup.serial) {
    backup.serial = question->serial;
    backup.last_answer = next_answer(backup, *question);
  }
  return backup.last_answer;
}

void BackupHolder::expire(Instant now) {
  std::erase_if(backups_, [&](const auto& one) { return now >= one.second.asked + kPatience; });
}

std::string BackupHolder::next_answer(Backup& backup, const BackupQuestion& question) {
  if (question.kind != BackupQuestion::Kind::kMore) {
    auto whole = perform(backup, question);
    if (!whole) {
      return backup_answer(BackupAnswerKind::kError, whole.error().text);
    }
    backup.whole = *std::move(whole);
    backup.sent_bytes = 0;
  }
  const auto part = as_text(backup.whole).substr(backup.sent_bytes, kBackupPartBytesMax);
  backup.sent_bytes += part.size();
  const bool is_last = backup.sent_bytes == backup.whole.size();
  return backup_answer(is_last ? BackupAnswerKind::kLastPart : BackupAnswerKind::kPart, part);
}

Result<Bytes> BackupHolder::perform(Backup& backup, const BackupQuestion& question) {
  using enum BackupQuestion::Kind;
  switch (question.kind) {
    case kBegin:
      return begin(backup);
    case kFollow:
      return follow(backup);
    case kLanes:
    case kOpen:
    case kPiece:
      return read_shard(backup, question);
    case kChunk:
      return next_backup_chunk(backup.chunks);
    default:
      return Bytes();
  }
}

// --- views ---------------------------------------------------------------------------------------

Result<Bytes> BackupHolder::begin(Backup& backup) {
  const auto view = take_view_();
  if (!view) {
    return fail(view.error());
  }
  for (const StoreView::Replica& one : view->replicas) {
    backup.shards[one.shard].views.push_back({view->rows, one.applied});
  }
  return Bytes();
}

// Each view has the entries since the one before it, although the node may shorten a log soon.
Result<Bytes> BackupHolder::follow(Backup& backup) {
  backup.followed_since = std::min(backup.followed_since, backup.asked);
  const auto view = take_view_();
  if (!view) {
    return fail(view.error());
  }
  Bytes caught_up;
  for (const StoreView::Replica& one : view->replicas) {
    const auto found = backup.shards.find(one.shard);
    if (found == backup.shards.end()) {
      continue;
    }
    HeldShard& held = found->second;
    if (!held.has_caught_up && one.applied > held.views.back().applied) {
      held.views.resize(std::min(held.views.size(), kViewsMax - 1));
      held.views.push_back({view->rows, one.applied});
    }
    held.has_caught_up = held.has_caught_up || one.has_all_until >= backup.followed_since;
    if (held.has_caught_up) {
      put_big_endian(caught_up, one.shard.value(), 2);
    }
  }
  return caught_up;
}

// --- shards --------------------------------------------------------------------------------------

Result<Bytes> BackupHolder::read_shard(Backup& backup, const BackupQuestion& question) const {
  const auto found = backup.shards.find(question.shard);
  if (found == backup.shards.end() || !found->second.has_caught_up) {
    return fail(Error{"it has no current replica of that shard"});
  }
  const HeldShard& held = found->second;
  if (question.kind == BackupQuestion::Kind::kPiece) {
    return piece_of(held, question);
  }
  ShardReplay replay(*held.views.front().rows, {.shard = question.shard,
                                                .hash_key = hash_key_,
                                                .is_clustered = true,
                                                .shard_count = shard_count_});
  const bool opens = question.kind == BackupQuestion::Kind::kOpen;
  const raft::LogIndex end = opens ? raft::LogIndex(question.number) : held.views.front().applied;
  Result<void> done = replay.load();
  done = done ? advance(held, replay, end) : done;
  if (!done) {
    return fail(std::move(done.error()));
  }
  if (!opens) {
    return history_of(held, replay);
  }
  replay.flush();
  backup.chunks.emplace(backup_chunks_of(replay.finish()));
  return Bytes();
}

Result<void> BackupHolder::advance(const HeldShard& held, ShardReplay& replay, raft::LogIndex end,
                                   const std::function<void()>& applied) {
  for (const View& view : held.views) {
    if (auto done = replay.apply_log(*view.rows, std::min(view.applied, end), applied); !done) {
      return done;
    }
  }
  return replay.last().index == end ? Result<void>()
                                    : fail(Error{"its log was shortened between two views"});
}

Result<Bytes> BackupHolder::history_of(const HeldShard& held, ShardReplay& replay) {
  LaneHistory history{held.views.back().applied, replay.lanes()};
  const auto done = advance(held, replay, history.last, [&] {
    const std::vector<LaneEnds> before = std::exchange(history.lanes, replay.lanes());
    for (std::size_t other = 0; other < before.size(); ++other) {
      // The gatherer refuses a history that exceeds the limit.
      if (before[other] != history.lanes[other] && history.steps.size() <= kLaneStepsMax) {
        history.steps.push_back(
            {replay.last().index, ShardId(static_cast<std::uint16_t>(other)), before[other]});
      }
    }
  });
  return done ? Result<Bytes>(encode_history(history)) : fail(done.error());
}

Result<Bytes> BackupHolder::piece_of(const HeldShard& held, const BackupQuestion& question) {
  if (!question.payload || question.number >= question.payload->pieces()) {
    return fail(Error{"there is no such piece"});
  }
  for (const View& view : held.views) {
    if (shard::check_payload(*view.rows, *question.payload)) {
      return shard::read_piece(*view.rows, *question.payload,
                               static_cast<std::uint32_t>(question.number));
    }
  }
  return fail(Error{"the payload of a large message is missing"});
}

}  // namespace godwit::shard_server
