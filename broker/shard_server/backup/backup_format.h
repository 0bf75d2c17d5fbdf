// A backup is one stream of bytes (docs/internals/backup.md). Numbers are big-endian.
//
//   the line "godwit backup 1", then records: length u32, kind u8, body, CRC-32C of kind and body
//   1 header  cluster id (16 bytes), shards u16, is_clustered u8, Unix time u64, node time u64
//   2 file    which u8, content
//   3 chunk   a chunk of a shard's snapshot (cluster/replica/snapshots/snapshot_chunk.h)
//   5 piece   reference (broker/records/payload_ref.h), the next piece of that large payload
//   4 end     nothing
//
// The records come in this order, and the shards in theirs. The first line has a 2 if the content
// needs feature level 3, and a 3 if a cluster at level 4 has written it. The code is pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::shard_server {

inline constexpr std::string_view kBackupFirstLine = "godwit backup 1\n";
inline constexpr std::string_view kSecondFormatFirstLine = "godwit backup 2\n";
inline constexpr std::string_view kThirdFormatFirstLine = "godwit backup 3\n";
// This bounds a file and a chunk. It is more than the largest message of a single node.
inline constexpr std::size_t kBackupBodyBytesMax = std::size_t{256} << 20U;

struct BackupHeader {
  std::array<std::byte, 16> cluster{};  // It decides which shard has a session, and is a secret.
  std::uint16_t shard_count = 0;
  // The states have the form of a cluster (broker/shard/maintenance/change_mode.h).
  bool is_clustered = false;
  std::uint64_t made_at_ms = 0;
  std::uint64_t node_time_ms = 0;  // The same moment, on the clock of all deadlines (P-14).
  friend bool operator==(const BackupHeader&, const BackupHeader&) = default;
};

enum class AccessFile : std::uint8_t { kPasswords = 1, kRules };
using AccessFiles = std::map<AccessFile, std::string>;

enum class BackupRecordKind : std::uint8_t { kHeader = 1, kFile, kChunk, kEnd, kPiece };

// Returns the first line, the header and the files.
[[nodiscard]] Bytes begin_backup(const BackupHeader& header, const AccessFiles& files,
                                 std::string_view first_line = kBackupFirstLine);
[[nodiscard]] Bytes backup_record(BackupRecordKind kind, ByteView body);

[[nodiscard]] std::optional<BackupHeader> read_backup_header(ByteView body);

// A BackupParser finds the records in bytes that arrive in pieces of any size.
class BackupParser {
 public:
  struct Record {
    BackupRecordKind kind = BackupRecordKind::kEnd;
    ByteView body;  // It is valid until the next call of `add`.
  };

  void add(ByteView bytes);
  // Returns nothing if more bytes are needed. The error is a sentence for the operator.
  [[nodiscard]] Result<std::optional<Record>> next();
  [[nodiscard]] bool has_rest() const { return taken_ < buffer_.size(); }

 private:
  Bytes buffer_;
  std::size_t taken_ = 0;
  bool has_first_line_ = false;
};

}  // namespace godwit::shard_server
