// A snapshot on its way between two nodes: a series of chunks, each of them bytes that whoever
// moves them need not understand.
//
// Numbers are big-endian.
//
//   format u8 = 1, kind u8, snapshot u64, number u32 (from 0), then by kind:
//   1 begin  what is said to the peer's core: message_codec.h, an InstallSnapshot without data
//   2 rows   so many: table u8, length u32, key, length u32, value
//   3 end    u64, how many rows there were
//   and behind that u32, the CRC-32C of everything before it
//
// A key is without the prefix of its state, and a value without its seal: both are made anew where
// it arrives (P-15). Numbers of kinds and tables are never used for anything else again.
// Pure; thread: any.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/big_endian.h"
#include "base/result.h"
#include "base/strong_id.h"
#include "storage/table.h"

namespace godwit::replica {

// Drawn by the sender for each attempt, so that chunks of two are never mixed.
struct SnapshotIdTag;
using SnapshotId = StrongId<SnapshotIdTag, std::uint64_t>;

// A chunk is cut when it has reached `kChunkBytes`; the last row may make it longer.
inline constexpr std::size_t kChunkBytes = std::size_t{1} << 20U;
inline constexpr std::size_t kChunkBytesMax = std::size_t{48} << 20U;  // A row is never cut.

// What a state consists of, and in which order it travels. In a chunk a table is its place here.
inline constexpr std::array kStateTables = {storage::Table::kShard,    storage::Table::kSession,
                                            storage::Table::kQueue,    storage::Table::kMessage,
                                            storage::Table::kRetained, storage::Table::kGroup};

// Why a chunk, and with it its snapshot, is not taken.
enum class SnapshotRefusal : std::uint8_t {
  kTooLarge,       // A chunk, or all of them together.
  kDamaged,        // The checksum is wrong, or the bytes are no chunk.
  kUnknownFormat,  // Of a later version.
  kOutOfOrder,     // Not the next chunk of the snapshot that is being taken, or not its next row.
  kCutOff,         // It ends with fewer rows than it says, or more.
  kWrongReplica,   // For a replica that is not here.
  kNotNeeded,      // What is here is as new, or another one is being installed.
};
inline constexpr std::size_t kSnapshotRefusals = 7;
// A word for logs and metrics.
[[nodiscard]] std::string_view name_of(SnapshotRefusal refusal);

enum class ChunkKind : std::uint8_t { kBegin = 1, kRows, kEnd };

// `body` is a view into what was read.
struct Chunk {
  SnapshotId snapshot;
  std::uint32_t number = 0;
  ChunkKind kind = ChunkKind::kBegin;
  ByteView body;
};

// Writes a chunk without its body, which is appended next; then `seal_chunk`.
[[nodiscard]] Bytes begin_chunk(SnapshotId snapshot, std::uint32_t number, ChunkKind kind);
void seal_chunk(Bytes& chunk);
[[nodiscard]] Result<Chunk, SnapshotRefusal> read_chunk(ByteView bytes);

// A row in the body of a chunk.
struct StateRowView {
  std::size_t table = 0;  // Its place in kStateTables.
  ByteView key;
  ByteView value;
};
void append_row(Bytes& chunk, const StateRowView& row);
// Nothing: the bytes are no row.
[[nodiscard]] std::optional<StateRowView> take_row(BigEndianReader& from);

}  // namespace godwit::replica
