#include "cluster/peer/wire/refusal.h"

#include <algorithm>
#include <array>

namespace godwit::peer {

namespace {

constexpr std::array<std::string_view, kRefusals> kRefusalNames = {
    "malformed_hello", "wrong_cluster", "wrong_version",    "wrong_address",  "wrong_certificate",
    "other_disk",      "unknown_node",  "node_twice",       "unknown_stream", "late",
    "too_many",        "stopping",      "malformed_batch",  "oversize_batch", "replayed_batch",
    "impossible_term", "over_credit",   "malformed_receipt"};

}  // namespace

std::string_view name_of(Refusal refusal) {
  return kRefusalNames[static_cast<std::size_t>(refusal)];
}

std::optional<Refusal> refusal_named(std::string_view name) {
  const auto* found = std::ranges::find(kRefusalNames, name);
  return found == kRefusalNames.end()
             ? std::nullopt
             : std::optional(static_cast<Refusal>(found - kRefusalNames.begin()));
}

std::string_view advice_on(Refusal refusal) {
  switch (refusal) {
    case Refusal::kWrongCluster:
      return "give all nodes the same cluster.id, cluster.members and storage.shards";
    case Refusal::kWrongVersion:
      return "upgrade the older node; an empty node is admitted only when all others are upgraded";
    case Refusal::kWrongAddress:
      return "the name leads to another node, or one of the two is too old to add nodes; check "
             "cluster.self and the DNS records";
    case Refusal::kWrongCertificate:
      return "give the node a certificate for the name in its cluster.self";
    case Refusal::kOtherDisk:
    case Refusal::kUnknownNode:
      return "the node at that address does not have the member's disk; start it with that disk, "
             "or upgrade all nodes and start it with an empty directory";
    case Refusal::kNodeTwice:
      return "two processes run under one name or from copies of one directory; stop one of them, "
             "or correct its cluster.self";
    case Refusal::kLate:
    case Refusal::kTooMany:
    case Refusal::kStopping:
      return "the nodes dial again by themselves";
    default:
      return "the other side is broken, or is no node of Godwit; check what runs at that address";
  }
}

}  // namespace godwit::peer
