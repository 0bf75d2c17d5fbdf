#include "broker/app/store/companions.h"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>

#include "base/encoding/big_endian.h"
#include "broker/app/system/file.h"
#include "storage/seal.h"

namespace godwit::app {
namespace {

constexpr std::string_view kCompanionsFile = "companions";
constexpr std::size_t kNodeBytes = 8;
constexpr std::size_t kFileBytesMax = 4096;

std::string path_in(const std::string& directory) {
  return directory + "/" + std::string(kCompanionsFile);
}

Companions decode_companions(ByteView value) {
  Companions disks;
  for (BigEndianReader reader(value); reader.left() > 0 && reader.ok();) {
    const NodeId node(reader.number(kNodeBytes));
    const ByteView disk = reader.run(sizeof(membership::DiskId));
    if (reader.ok()) {
      std::ranges::copy(disk, disks[node].begin());
    }
  }
  return disks;
}

}  // namespace

Result<Companions> read_companions(const std::string& directory) {
  if (!has_companions(directory)) {
    return Companions();
  }
  const auto bytes = read_file_bytes(path_in(directory), kFileBytesMax);
  if (!bytes) {
    return fail(bytes.error());
  }
  const auto value = storage::unseal(as_bytes(kCompanionsFile), as_bytes(*bytes));
  if (!value) {
    return fail(Error{path_in(directory) +
                      ": is damaged. If all other nodes have the disks that they had, remove it"});
  }
  return decode_companions(*value);
}

bool has_companions(const std::string& directory) { return file_exists(path_in(directory)); }

Result<void> remove_companions(const std::string& directory) {
  std::error_code error;
  std::filesystem::remove(path_in(directory), error);
  return error ? fail(Error{path_in(directory) + ": " + error.message()}) : Result<void>();
}

Result<void> keep_companions(const std::string& directory, const Companions& companions) {
  if (const auto kept = read_companions(directory); kept && *kept == companions) {
    return {};
  }
  Bytes value;
  for (const auto& [node, disk] : companions) {
    put_big_endian(value, node.value(), kNodeBytes);
    append(value, disk);
  }
  storage::seal(as_bytes(kCompanionsFile), value);
  return replace_file(path_in(directory), as_text(value));
}

}  // namespace godwit::app
