// Decides which node leads which shard. Leadership is spread over all nodes, transferred before a
// node stops, and kept on nodes that reach all others (P-20).
#include <algorithm>

#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {
namespace {

// Transfers pause this long after this node becomes a shard's leader, so that the cluster settles.
constexpr Duration kCalm = std::chrono::seconds(3);
// Transfers are this far apart, because each one briefly pauses the clients of its shard.
constexpr Duration kHandOverInterval = std::chrono::milliseconds(100);
// A disk counts as stalled after this time, which is more than a write to a busy disk takes.
constexpr Duration kDiskPatience = std::chrono::seconds(3);
// A successor may lag by this many entries: sending so few causes no noticeable delay.
constexpr std::uint64_t kLagMax = 1'000;

}  // namespace

void ShardServer::keep_leaders_calm(Instant now) {
  next_hand_over_ = std::max(next_hand_over_, now + kCalm);
}

void ShardServer::hand_over_leaders(Instant now) {
  for (auto& [shard, replica] : replicas_) {
    if (now < next_hand_over_ && !leaving_) {
      return;
    }
    const auto to = replica->knows_all() ? successor(shard, *replica) : std::nullopt;
    if (to && driver_.transfer_leadership(group_of(shard), *to)) {
      next_hand_over_ = now + kHandOverInterval;
      terms_.hand_over(shard, now + kCalm);
    }
  }
}

std::optional<raft::ReplicaId> ShardServer::successor(ShardId shard, ShardReplica& replica) const {
  const std::vector<raft::Member> members = core(shard).configuration().members();
  const Instant now = ports_.clock.now();
  const auto is_fit = [&](const raft::Member& member) {
    return member.node != identity_.node && gossip_.may_lead(member.node) &&
           keeps_up(shard, replica, member);
  };
  const auto find = [&](const auto& is_it) {
    const auto found = std::ranges::find_if(members, is_it);
    return found == members.end() ? std::nullopt : std::optional(found->replica);
  };
  if (!leaving_ && (waits_for_disk(now) || gossip_.misses_somebody(now))) {
    return find([&](const raft::Member& member) {
      return is_fit(member) && gossip_.is_complete(member.node, now);
    });
  }
  if (!leaving_) {
    // Rebalance only while all nodes are up: a new leader would have to wait all over again for the
    // lease of a dead node to expire.
    const raft::Member& home = members[shard.value() % members.size()];
    const bool is_whole = std::ranges::all_of(members, [&](const raft::Member& member) {
      return member.node == identity_.node || is_fit(member);
    });
    const bool can_go = home.node != identity_.node && gossip_.is_complete(home.node, now);
    return is_whole && can_go ? std::optional(home.replica) : std::nullopt;
  }
  return find(is_fit);
}

// A leader must write to its own disk before it answers, however fast the followers are.
bool ShardServer::waits_for_disk(Instant now) const {
  const auto since = driver_.writes_since();
  return since && now >= *since + kDiskPatience;
}

// Returns whether the member runs and has nearly all of this node's log.
bool ShardServer::keeps_up(ShardId shard, ShardReplica& replica, const raft::Member& member) const {
  const raft::Leader* leader = core(shard).leader();
  if (leader == nullptr) {
    return false;  // Leadership has ended; the shard replica learns that later in this turn.
  }
  const auto peer = std::ranges::find(leader->peers(), member.replica, &raft::Progress::replica);
  return peer != leader->peers().end() && peer->state() == raft::ProgressState::kReplicate &&
         peer->match().value() + kLagMax >= core(shard).log().last().index.value() &&
         replica.attached_processes().attachment_of(member.node) != records::Attachment();
}

}  // namespace godwit::shard_server
