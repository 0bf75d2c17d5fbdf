#include "broker/shard_server/transport/progress_note.h"

#include <algorithm>

#include "base/encoding/big_endian.h"

namespace godwit::transport {

Bytes encode(const ProgressNote& note) {
  Bytes bytes;
  put_big_endian(bytes, note.at_start, 8);
  put_big_endian(bytes, note.committed, 8);
  append(bytes, note.old_process);
  put_big_endian(bytes, note.old_had, 8);
  if (note.version > 0) {
    put_big_endian(bytes, note.version_at_start, 8);
    put_big_endian(bytes, note.version, 8);
  }
  return bytes;
}

std::optional<ProgressNote> decode_progress_note(ByteView bytes) {
  BigEndianReader reader(bytes);
  ProgressNote note;
  note.at_start = reader.number(8);
  note.committed = reader.number(8);
  std::ranges::copy(reader.run(note.old_process.size()), note.old_process.begin());
  note.old_had = reader.number(8);
  if (reader.left() > 0) {
    note.version_at_start = reader.number(8);
    note.version = reader.number(8);
  }
  return reader.ok() && reader.left() == 0 ? std::optional(note) : std::nullopt;
}

}  // namespace godwit::transport
