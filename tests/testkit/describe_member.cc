#include "tests/testkit/describe_member.h"

#include <fmt/format.h>

#include <algorithm>

namespace godwit::shard_server {
namespace {

std::string describe(const raft::Raft& core) {
  std::string text =
      fmt::format("term {}, applied {} of {}, configuration of {}", core.term().value(),
                  core.log().applied().value(), core.log().last().index.value(),
                  core.configuration_index().value());
  for (const raft::Member& member : core.configuration().members()) {
    text += fmt::format(" {}{}", member.node.value(),
                        core.configuration().is_voter(member.replica) ? "" : "(learns)");
  }
  if (core.leader() != nullptr) {
    for (const raft::Progress& peer : core.leader()->peers()) {
      text += fmt::format("; {:x} has {} in state {}", peer.replica().value(), peer.match().value(),
                          static_cast<int>(peer.state()));
    }
  }
  return text;
}

}  // namespace

std::string describe_member(ShardServer& server) {
  const MembershipDriver& members = server.members();
  const membership::Membership& node = members.membership();
  const membership::Report own = node.peers().at(node.self().address).report;
  std::string text = fmt::format("has id {}, version {}, ballot {}, is {}ready, and waits for: {}",
                                 own.node.value(), own.version, own.foundation.ballot,
                                 server.is_ready() ? "" : "not ",
                                 members.wait() ? name_of(members.wait()->obstacle) : "nothing");
  for (std::uint32_t group = 0; group < own.replicas.size(); ++group) {
    const raft::Raft* core = server.shards().driver().find(raft::GroupId(group));
    const bool lags = std::ranges::count(own.lagging, raft::GroupId(group)) > 0;
    text += fmt::format("\n  group {}: {}condition {}, {}", group, lags ? "lags, " : "",
                        static_cast<int>(own.replicas[group]), core ? describe(*core) : "none");
  }
  return text;
}

}  // namespace godwit::shard_server
