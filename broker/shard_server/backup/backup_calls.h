// The node that gathers a backup asks these questions of the nodes that hold shards. Only a spread
// cluster uses them. Numbers are big-endian.
//
//   question  0 u8, kind u8, backup u64, serial u64, shard u16, number u64, [payload reference]
//   answer    BackupAnswerKind u8, bytes
//
// The types are values, and the functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/encoding/big_endian.h"
#include "broker/records/payload_ref.h"

namespace godwit::shard_server {

// A longer answer goes in parts, so that it does not delay the notes on its stream.
inline constexpr std::size_t kBackupPartBytesMax = std::size_t{256} << 10U;

enum class BackupAnswerKind : char { kLastPart = 1, kPart, kError };

struct BackupQuestion {
  enum class Kind : std::uint8_t {
    kBegin = 1,  // The holder takes its first view.
    kFollow,     // It takes another, and names the shards that have caught up, u16 each.
    kLanes,      // It answers with the LaneHistory of `shard`.
    kOpen,       // It prepares the state of `shard` after the entry `number`.
    kChunk,      // It answers with the next chunk of that state, or with nothing after the last.
    kPiece,      // It answers with the piece `number` of `payload`, which `shard` uses.
    kMore,       // It answers with the next part of its last answer.
    kKeep,       // It keeps its views for longer.
    kEnd,        // It drops them.
  };
  Kind kind = Kind::kKeep;
  ShardId shard = {};
  std::uint64_t number = 0;
  std::optional<records::PayloadRef> payload = {};
  std::uint64_t backup = 0;
  std::uint64_t serial = 0;  // A repeated question has the same one, and gets the same answer.
};

// All other questions between nodes are JSON.
[[nodiscard]] inline bool is_backup_question(std::string_view text) {
  return text.starts_with('\0');
}

[[nodiscard]] inline std::string encode_question(const BackupQuestion& question) {
  Bytes bytes;
  put_big_endian(bytes, static_cast<std::uint64_t>(question.kind), 2);
  put_big_endian(bytes, question.backup, 8);
  put_big_endian(bytes, question.serial, 8);
  put_big_endian(bytes, question.shard.value(), 2);
  put_big_endian(bytes, question.number, 8);
  if (question.payload) {
    records::append_ref(bytes, *question.payload);
  }
  return std::string(as_text(bytes));
}

[[nodiscard]] inline std::optional<BackupQuestion> decode_question(std::string_view text) {
  BigEndianReader reader(as_bytes(text));
  const std::uint64_t kind = reader.number(2);
  if (kind == 0 || kind > static_cast<std::uint64_t>(BackupQuestion::Kind::kEnd)) {
    return std::nullopt;
  }
  BackupQuestion question{static_cast<BackupQuestion::Kind>(kind)};
  question.backup = reader.number(8);
  question.serial = reader.number(8);
  question.shard = ShardId(static_cast<std::uint16_t>(reader.number(2)));
  question.number = reader.number(8);
  question.payload = records::read_ref(reader.run(reader.left()));
  return reader.ok() ? std::optional(question) : std::nullopt;
}

}  // namespace godwit::shard_server
