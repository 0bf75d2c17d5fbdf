// The stored data of consensus and the chunks of a snapshot are refused, or written again as they
// were read. Checksums are corrected, since random bytes never pass them. The first byte chooses.
#include <array>
#include <cstdint>

#include "base/check.h"
#include "cluster/replica/disk/rows.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"
#include "storage/seal.h"

namespace godwit::replica {
namespace {

constexpr raft::GroupId kGroup{7};
constexpr raft::LogIndex kIndex{1'000};

template <class Value>
using ReadRow = Result<Value, storage::StorageError> (*)(ByteView key, ByteView value);
template <class Value>
using PutRow = void (*)(storage::Batch& batch, raft::GroupId group, const Value& value);

template <class Value>
Bytes written_by(PutRow<Value> put, const Value& value) {
  storage::Batch batch;
  put(batch, kGroup, value);
  Bytes bytes;
  batch.for_each([&](const storage::Change& change) { append(bytes, change.value); });
  return bytes;
}

template <class Value>
void read_row(const Bytes& key, ByteView bytes, ReadRow<Value> read, PutRow<Value> put) {
  Bytes value(bytes.begin(), bytes.end());
  storage::seal(key, value);
  const auto first = read(key, value);
  if (!first) {
    return;
  }
  const Bytes written = written_by(put, *first);
  const auto second = read(key, written);
  CHECK(second.has_value() && written_by(put, *second) == written);
}

void read_marker(ByteView bytes) {
  if (const auto marker = decode_marker(bytes)) {
    CHECK(decode_marker(encode_marker(*marker)) == marker);
  }
}

void read_snapshot(ByteView bytes) {
  Bytes sealed(bytes.begin(), bytes.end());
  seal_chunk(sealed);
  const auto chunk = read_chunk(sealed);
  if (!chunk) {
    return;
  }
  Bytes again = begin_chunk(chunk->snapshot, chunk->number, chunk->kind);
  BigEndianReader reader(chunk->body);
  while (reader.left() > 0) {
    const auto row = take_row(reader);
    if (!row) {
      return;
    }
    append_row(again, *row);
  }
  seal_chunk(again);
  CHECK(again == sealed);
}

void read(std::uint8_t which, ByteView bytes) {
  static constexpr std::array<void (*)(ByteView), 6> kReaders = {
      &read_marker,
      &read_snapshot,
      [](ByteView of) {
        read_row<raft::ReplicaId>(replica_key(kGroup), of, &read_replica,
                                  [](auto& batch, auto group, const auto& replica) {
                                    put_replica(batch, group, replica);
                                  });
      },
      [](ByteView of) {
        read_row<raft::HardState>(hard_state_key(kGroup), of, &read_hard_state, &put_hard_state);
      },
      [](ByteView of) { read_row<StateRow>(state_key(kGroup), of, &read_state, &put_state); },
      [](ByteView of) {
        read_row<raft::Entry>(log_key(kGroup, kIndex), of, &read_entry, &put_entry);
      }};
  kReaders.at(which % kReaders.size())(bytes);
}

}  // namespace
}  // namespace godwit::replica

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size > 0) {
    godwit::replica::read(data[0], {reinterpret_cast<const std::byte*>(data) + 1, size - 1});
  }
  return 0;
}
