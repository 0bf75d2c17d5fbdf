#include "broker/app/store/companions.h"

#include <algorithm>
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

std::map<NodeId, peer::Id> read(ByteView value) {
  std::map<NodeId, peer::Id> disks;
  for (BigEndianReader reader(value); reader.left() > 0 && reader.ok();) {
    const NodeId node(reader.number(kNodeBytes));
    const ByteView disk = reader.run(sizeof(peer::Id));
    if (reader.ok()) {
      std::ranges::copy(disk, disks[node].begin());
    }
  }
  return disks;
}

}  // namespace

Result<Companions> Companions::load(const std::string& directory, std::size_t count) {
  Companions companions(path_in(directory), count);
  if (!file_exists(companions.path_)) {
    return companions;
  }
  const auto bytes = read_file_bytes(companions.path_, kFileBytesMax);
  if (!bytes) {
    return fail(bytes.error());
  }
  const auto value = storage::unseal(as_bytes(kCompanionsFile), as_bytes(*bytes));
  if (!value) {
    return fail(Error{companions.path_ +
                      ": is damaged. If all other nodes have the disks that they had, remove it"});
  }
  companions.disks_ = read(*value);
  return companions;
}

bool Companions::are_in(const std::string& directory) { return file_exists(path_in(directory)); }

Result<void> Companions::meet(NodeId node, const peer::Id& disk) {
  if (!disks_.try_emplace(node, disk).second) {
    return {};  // The node is known; a different disk is refused (cluster/peer/security/roster.h).
  }
  Bytes value;
  for (const auto& [known, its_disk] : disks_) {
    put_big_endian(value, known.value(), kNodeBytes);
    append(value, its_disk);
  }
  storage::seal(as_bytes(kCompanionsFile), value);
  return replace_file(path_, as_text(value));
}

}  // namespace godwit::app
