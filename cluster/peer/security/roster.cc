#include "cluster/peer/security/roster.h"

#include <algorithm>

#include "base/check.h"
#include "cluster/peer/security/certified_name.h"

namespace godwit::peer {

void Roster::expect(Members members) {
  self_.node = members.self;
  self_.versions.min = std::max(version_min_, members.version_min);
  expected_ = std::move(members.all);
}

Result<Roster::Accepted, Refusal> Roster::judge(
    const Identity& other, const std::optional<std::vector<std::string>>& certified) const {
  if (other.cluster != self_.cluster) {
    return fail(Refusal::kWrongCluster);
  }
  const std::uint32_t version = std::min(self_.versions.max, other.versions.max);
  if (version < self_.versions.min || version < other.versions.min) {
    return fail(Refusal::kWrongVersion);
  }
  const auto expected = std::ranges::find(expected_, other.address, &Members::One::address);
  if (expected == expected_.end() && version < kMembershipVersion) {
    return fail(Refusal::kWrongAddress);
  }
  const auto is_its_name = [&](const std::string& name) {
    return certifies(name, host_of(other.address));
  };
  if (certified && std::ranges::none_of(*certified, is_its_name)) {
    return fail(Refusal::kWrongCertificate);
  }
  const auto present = present_.find(other.address);
  if (other.address == self_.address ||
      (present != present_.end() && present->second.process != other.process)) {
    return fail(Refusal::kNodeTwice);
  }

  const bool has_the_id =
      expected != expected_.end() && other.node != NodeId() && other.node == expected->node;
  if (has_the_id && expected->disk.value_or(other.disk) == other.disk) {
    return Accepted{other.node, version};
  }
  if (version < kMembershipVersion) {
    return fail(has_the_id ? Refusal::kOtherDisk : Refusal::kUnknownNode);
  }
  return Accepted{guest_at(other.address), version};
}

void Roster::enter(const Identity& member) {
  Present& present = present_[member.address];
  CHECK(present.streams == 0 || present.process == member.process);
  present.process = member.process;
  ++present.streams;
}

void Roster::leave(const Identity& member) {
  const auto present = present_.find(member.address);
  CHECK(present != present_.end() && present->second.process == member.process);
  if (--present->second.streams == 0) {
    present_.erase(present);
  }
}

}  // namespace godwit::peer
