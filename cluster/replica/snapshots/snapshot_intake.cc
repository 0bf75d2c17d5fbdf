#include "cluster/replica/snapshots/snapshot_intake.h"

#include <utility>

#include "cluster/replica/message_codec.h"
#include "storage/key.h"
#include "storage/seal.h"

namespace godwit::replica {

Result<raft::Message, SnapshotRefusal> read_beginning(const Chunk& chunk) {
  if (chunk.kind != ChunkKind::kBegin || chunk.number != 0) {
    return fail(SnapshotRefusal::kOutOfOrder);
  }
  auto message = decode_message(chunk.body);
  if (!message || !std::holds_alternative<raft::InstallSnapshot>(message->body)) {
    return fail(SnapshotRefusal::kDamaged);
  }
  return *std::move(message);
}

Result<bool, SnapshotRefusal> SnapshotIntake::take(const Chunk& chunk, storage::Batch& rows) {
  if (chunk.snapshot != snapshot_ || chunk.kind == ChunkKind::kBegin ||
      chunk.number != next_chunk_) {
    return fail(SnapshotRefusal::kOutOfOrder);
  }
  ++next_chunk_;
  bytes_ += chunk.body.size();
  if (bytes_ > bytes_max_) {
    return fail(SnapshotRefusal::kTooLarge);
  }
  if (chunk.kind == ChunkKind::kRows) {
    if (auto taken = take_rows(chunk.body, rows); !taken) {
      return fail(taken.error());
    }
    return false;
  }
  BigEndianReader reader(chunk.body);
  const std::uint64_t said = reader.number(8);
  if (!reader.ok() || reader.left() != 0) {
    return fail(SnapshotRefusal::kDamaged);
  }
  if (said != rows_) {
    return fail(SnapshotRefusal::kCutOff);
  }
  return true;
}

Result<void, SnapshotRefusal> SnapshotIntake::take_rows(ByteView body, storage::Batch& rows) {
  BigEndianReader reader(body);
  Bytes key;
  Bytes value;
  while (reader.left() > 0) {
    const auto row = take_row(reader);
    if (!row) {
      return fail(SnapshotRefusal::kDamaged);
    }
    if (!is_next(*row)) {
      return fail(SnapshotRefusal::kOutOfOrder);
    }
    last_table_ = row->table;
    last_key_.assign(row->key.begin(), row->key.end());
    ++rows_;
    key = prefix_;
    append(key, row->key);
    value.assign(row->value.begin(), row->value.end());
    storage::seal(key, value);
    rows.put(kStateTables.at(row->table), key, value);
  }
  return {};
}

bool SnapshotIntake::is_next(const StateRowView& row) const {
  if (rows_ == 0 || row.table != last_table_) {
    return rows_ == 0 || row.table > last_table_;
  }
  return std::is_gt(storage::compare(row.key, last_key_));
}

}  // namespace godwit::replica
