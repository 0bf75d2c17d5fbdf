// Encodes and decodes the entries of a data shard's log (proto/shard/v1/commands.proto).
//
// Pure; thread: any.
#pragma once

#include "base/bytes.h"
#include "base/result.h"
#include "broker/records/commands/command.h"
#include "broker/records/error.h"

namespace godwit::records {

// Moves the byte strings out of `entry`.
[[nodiscard]] Bytes encode(Entry entry);
// Does not check the message records inside the entry.
[[nodiscard]] Result<Entry, RecordError> decode_entry(ByteView bytes);

}  // namespace godwit::records
