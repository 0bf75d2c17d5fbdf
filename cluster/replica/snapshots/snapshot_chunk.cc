#include "cluster/replica/snapshots/snapshot_chunk.h"

#include "base/encoding/crc32c.h"

namespace godwit::replica {
namespace {

constexpr std::uint64_t kChunkFormat = 1;
constexpr std::size_t kChecksumBytes = 4;

}  // namespace

std::string_view name_of(SnapshotRefusal refusal) {
  switch (refusal) {
    case SnapshotRefusal::kTooLarge:
      return "too_large";
    case SnapshotRefusal::kDamaged:
      return "damaged";
    case SnapshotRefusal::kUnknownFormat:
      return "unknown_format";
    case SnapshotRefusal::kOutOfOrder:
      return "out_of_order";
    case SnapshotRefusal::kCutOff:
      return "cut_off";
    case SnapshotRefusal::kWrongReplica:
      return "wrong_replica";
    case SnapshotRefusal::kNotNeeded:
      return "not_needed";
  }
  return "?";
}

Bytes begin_chunk(SnapshotId snapshot, std::uint32_t number, ChunkKind kind) {
  Bytes chunk;
  put_big_endian(chunk, kChunkFormat, 1);
  put_big_endian(chunk, static_cast<std::uint64_t>(kind), 1);
  put_big_endian(chunk, snapshot.value(), 8);
  put_big_endian(chunk, number, 4);
  return chunk;
}

void seal_chunk(Bytes& chunk) { put_big_endian(chunk, crc32c(chunk), kChecksumBytes); }

Result<Chunk, SnapshotRefusal> read_chunk(ByteView bytes, std::size_t bytes_max) {
  if (bytes.size() > bytes_max) {
    return fail(SnapshotRefusal::kTooLarge);
  }
  if (bytes.size() < kChecksumBytes) {
    return fail(SnapshotRefusal::kDamaged);
  }
  BigEndianReader checksum(bytes.last(kChecksumBytes));
  bytes = bytes.first(bytes.size() - kChecksumBytes);
  if (checksum.number(kChecksumBytes) != crc32c(bytes)) {
    return fail(SnapshotRefusal::kDamaged);
  }
  BigEndianReader reader(bytes);
  const std::uint64_t format = reader.number(1);
  const std::uint64_t kind = reader.number(1);
  Chunk chunk;
  chunk.snapshot = SnapshotId(reader.number(8));
  chunk.number = static_cast<std::uint32_t>(reader.number(4));
  chunk.body = reader.run(reader.left());
  if (!reader.ok()) {
    return fail(SnapshotRefusal::kDamaged);
  }
  if (format != kChunkFormat || kind < static_cast<std::uint64_t>(ChunkKind::kBegin) ||
      kind > static_cast<std::uint64_t>(ChunkKind::kEnd)) {
    return fail(SnapshotRefusal::kUnknownFormat);
  }
  chunk.kind = static_cast<ChunkKind>(kind);
  return chunk;
}

void append_row(Bytes& chunk, const StateRowView& row) {
  put_big_endian(chunk, row.table, 1);
  put_big_endian(chunk, row.key.size(), 4);
  append(chunk, row.key);
  put_big_endian(chunk, row.value.size(), 4);
  append(chunk, row.value);
}

std::optional<StateRowView> take_row(BigEndianReader& from) {
  StateRowView row;
  row.table = static_cast<std::size_t>(from.number(1));
  row.key = from.run(static_cast<std::size_t>(from.number(4)));
  row.value = from.run(static_cast<std::size_t>(from.number(4)));
  return from.ok() && row.table < kStateTables.size() ? std::optional(row) : std::nullopt;
}

}  // namespace godwit::replica
