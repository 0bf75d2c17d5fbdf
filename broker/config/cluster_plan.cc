#include "broker/config/cluster_plan.h"

#include <algorithm>
#include <sstream>
#include <string>

#include "base/encoding/big_endian.h"
#include "base/encoding/hex.h"
#include "base/encoding/siphash.h"

namespace godwit::config {

std::array<std::byte, 16> agreement_of(const ClusterPlan& plan, std::uint16_t shard_count) {
  BigEndianReader id(plan.cluster->bytes);
  const HashKey key{id.number(8), id.number(8)};
  std::string text = std::to_string(shard_count);
  for (const std::string& member : plan.members) {
    text.append(" ").append(member);
  }
  Bytes hashes;
  put_big_endian(hashes, siphash(key, as_bytes(text)), 8);
  put_big_endian(hashes, siphash({key.k1, key.k0}, as_bytes(text)), 8);
  std::array<std::byte, 16> agreement{};
  std::ranges::copy(hashes, agreement.begin());
  return agreement;
}

std::string fingerprint_of(const ClusterPlan& plan, const storage::rocks::Id& id) {
  // No store has 0 shards, so this reveals nothing of the hash that nodes show in the handshake.
  const auto hash = agreement_of({.members = plan.members, .cluster = id}, 0);
  return to_hex(ByteView(hash).first(4));
}

std::vector<std::string> members_of(const ClusterConfig& config) {
  std::istringstream text(config.members);
  std::vector<std::string> members;
  for (std::string member; text >> member;) {
    members.push_back(member);
  }
  return members;
}

ClusterPlan plan_of(const ClusterConfig& config) {
  ClusterPlan plan{.members = members_of(config)};
  if (!plan.members.empty()) {
    plan.self = config.self;
    plan.is_edge = config.is_edge();
    plan.zone = config.zone;
    plan.patience = std::chrono::seconds(config.replace_after_seconds);
    plan.recopy_patience = std::chrono::seconds(config.recopy_after_seconds);
    plan.may_found = config.may_found;
    plan.cluster = storage::rocks::id_from_text(config.id).value();
  }
  return plan;
}

}  // namespace godwit::config
