// Encodes and decodes letters (proto/shard/v1/letters.proto).
//
// Pure; thread: any.
#pragma once

#include "base/bytes.h"
#include "base/result.h"
#include "broker/records/error.h"
#include "broker/records/letter.h"

namespace godwit::records {

// Moves the byte strings out of `letter`. The letter may hold only the answers that shards send to
// other nodes: Done, Refused, Told, Delivered, ForNode.
[[nodiscard]] Bytes encode(Letter letter);

// Decodes a letter and checks that every message record is readable and every shard is below
// `shard_count`. A request may become a log entry, and an unreadable entry stops every replica.
[[nodiscard]] Result<Letter, RecordError> decode_letter(ByteView bytes, std::uint16_t shard_count);

}  // namespace godwit::records
