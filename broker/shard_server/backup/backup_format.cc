#include "broker/shard_server/backup/backup_format.h"

#include <algorithm>

#include "base/encoding/big_endian.h"
#include "storage/marker_store.h"
#include "storage/seal.h"

namespace godwit::shard_server {

namespace {

constexpr std::size_t kRecordLengthBytes = 4;
constexpr std::size_t kBackupRecordBytesMax = kBackupBodyBytesMax + 16;
constexpr std::uint64_t kMadeAtMsMax = std::uint64_t{1} << 46U;  // This is in the year 4199.

}  // namespace

Bytes backup_record(BackupRecordKind kind, ByteView body) {
  Bytes sealed{static_cast<std::byte>(kind)};
  append(sealed, body);
  storage::seal({}, sealed);
  Bytes record;
  put_big_endian(record, sealed.size(), kRecordLengthBytes);
  append(record, sealed);
  return record;
}

Bytes begin_backup(const BackupHeader& header, const AccessFiles& files,
                   std::string_view first_line) {
  Bytes all;
  append(all, as_bytes(first_line));
  Bytes body(header.cluster.begin(), header.cluster.end());
  put_big_endian(body, header.shard_count, 2);
  put_big_endian(body, header.is_clustered ? 1 : 0, 1);
  put_big_endian(body, header.made_at_ms, 8);
  put_big_endian(body, header.node_time_ms, 8);
  append(all, backup_record(BackupRecordKind::kHeader, body));
  for (const auto& [which, content] : files) {
    body = {static_cast<std::byte>(which)};
    append(body, as_bytes(content));
    append(all, backup_record(BackupRecordKind::kFile, body));
  }
  return all;
}

std::optional<BackupHeader> read_backup_header(ByteView body) {
  BigEndianReader reader(body);
  BackupHeader header;
  std::ranges::copy(reader.run(header.cluster.size()), header.cluster.begin());
  header.shard_count = static_cast<std::uint16_t>(reader.number(2));
  header.is_clustered = reader.number(1) != 0;
  header.made_at_ms = reader.number(8);
  header.node_time_ms = reader.number(8);
  // The meta group and the end of the synced writes take a marker too.
  const bool fits = header.shard_count > 0 && header.shard_count + 2U <= storage::kMarkerSlots;
  return reader.ok() && reader.left() == 0 && fits &&
                 std::max(header.made_at_ms, header.node_time_ms) <= kMadeAtMsMax
             ? std::optional(header)
             : std::nullopt;
}

void BackupParser::add(ByteView bytes) {
  buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<std::ptrdiff_t>(taken_));
  taken_ = 0;
  append(buffer_, bytes);
}

Result<std::optional<BackupParser::Record>> BackupParser::next() {
  if (!has_first_line_) {
    const std::string_view line = as_text(buffer_).substr(0, kBackupFirstLine.size());
    if (!kBackupFirstLine.starts_with(line) && !kSecondFormatFirstLine.starts_with(line) &&
        !kThirdFormatFirstLine.starts_with(line)) {
      return fail(Error{line.starts_with("godwit backup ")
                            ? "it has the format of a later version of Godwit"
                            : "it is no backup of Godwit. If it is compressed, unpack it first"});
    }
    if (line.size() < kBackupFirstLine.size()) {
      return std::nullopt;
    }
    has_first_line_ = true;
    taken_ = line.size();
  }
  BigEndianReader reader(ByteView(buffer_).subspan(taken_));
  const std::uint64_t length = reader.number(kRecordLengthBytes);
  if (length > kBackupRecordBytesMax) {
    return fail(Error{"it is damaged: a record is too long"});
  }
  const ByteView sealed = reader.run(length);
  if (!reader.ok()) {
    return std::nullopt;
  }
  taken_ += reader.offset();
  const auto record = storage::unseal({}, sealed);
  if (!record || record->empty()) {
    return fail(Error{"it is damaged: a checksum is wrong"});
  }
  return Record{static_cast<BackupRecordKind>(record->front()), record->subspan(1)};
}

}  // namespace godwit::shard_server
