#include "cluster/peer/security/roster.h"

#include <algorithm>

#include "base/check.h"
#include "cluster/peer/security/certified_name.h"

namespace godwit::peer {

Result<std::uint32_t, Refusal> Roster::judge(
    const Identity& other, const std::optional<std::vector<std::string>>& certified) const {
  if (other.cluster != self_.cluster) {
    return fail(Refusal::kWrongCluster);
  }
  const std::uint32_t level = std::min(self_.features.max, other.features.max);
  if (level < self_.features.min || level < other.features.min) {
    return fail(Refusal::kWrongVersion);
  }
  if (std::ranges::find(addresses_, other.address) == addresses_.end()) {
    return fail(Refusal::kWrongAddress);
  }
  const auto is_its_name = [&](const std::string& name) {
    return certifies(name, host_of(other.address));
  };
  if (certified && std::ranges::none_of(*certified, is_its_name)) {
    return fail(Refusal::kWrongCertificate);
  }
  const auto present = present_.find(other.node);
  if (other.node == self_.node ||
      (present != present_.end() && present->second.process != other.process)) {
    return fail(Refusal::kNodeTwice);
  }
  const auto disk = disks_.find(other.node);
  if (disk != disks_.end() && disk->second != other.disk) {
    return fail(Refusal::kOtherDisk);
  }
  return level;
}

void Roster::enter(const Identity& other) {
  Present& present = present_[other.node];
  CHECK(present.streams == 0 || present.process == other.process);
  present.process = other.process;
  ++present.streams;
  disks_.try_emplace(other.node, other.disk);
}

void Roster::leave(const Identity& other) {
  const auto present = present_.find(other.node);
  CHECK(present != present_.end() && present->second.process == other.process);
  if (--present->second.streams == 0) {
    present_.erase(present);
  }
}

}  // namespace godwit::peer
