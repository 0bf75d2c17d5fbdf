#include "broker/node/store/peer_disks.h"

#include <algorithm>
#include <filesystem>
#include <string_view>

#include "base/encoding/big_endian.h"
#include "base/os/user_file.h"
#include "storage/seal.h"

namespace godwit::node {
namespace {

constexpr std::string_view kPeerDisksFile = "companions";
constexpr std::size_t kNodeBytes = 8;
constexpr std::size_t kFileBytesMax = 4096;

std::string path_in(const std::string& directory) {
  return directory + "/" + std::string(kPeerDisksFile);
}

PeerDisks decode_peer_disks(ByteView value) {
  PeerDisks disks;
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

Result<PeerDisks> read_peer_disks(const std::string& directory) {
  if (!has_peer_disks(directory)) {
    return PeerDisks();
  }
  const auto bytes = os::read_file(path_in(directory), kFileBytesMax);
  if (!bytes) {
    return fail(bytes.error());
  }
  const auto value = storage::unseal(as_bytes(kPeerDisksFile), as_bytes(*bytes));
  if (!value) {
    return fail(Error{path_in(directory) +
                      ": is damaged. If all other nodes have the disks that they had, remove it"});
  }
  return decode_peer_disks(*value);
}

bool has_peer_disks(const std::string& directory) { return os::file_exists(path_in(directory)); }

Result<void> remove_peer_disks(const std::string& directory) {
  std::error_code error;
  std::filesystem::remove(path_in(directory), error);
  return error ? fail(Error{path_in(directory) + ": " + error.message()}) : Result<void>();
}

Result<void> keep_peer_disks(const std::string& directory, const PeerDisks& peer_disks) {
  if (const auto kept = read_peer_disks(directory); kept && *kept == peer_disks) {
    return {};
  }
  Bytes value;
  for (const auto& [node, disk] : peer_disks) {
    put_big_endian(value, node.value(), kNodeBytes);
    append(value, disk);
  }
  storage::seal(as_bytes(kPeerDisksFile), value);
  return os::replace_file(path_in(directory), as_text(value));
}

}  // namespace godwit::node
