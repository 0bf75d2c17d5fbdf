#include "broker/shard_server/server/leader_balancer.h"

#include <algorithm>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {
namespace {

// Transfers pause this long after this node becomes a shard's leader, so that the cluster settles.
constexpr Duration kCalm = std::chrono::seconds(3);
// Transfers are this far apart, because each one briefly pauses the clients of its shard.
constexpr Duration kHandOverInterval = std::chrono::milliseconds(100);
// A disk counts as stalled after this time, which is more than a write to a busy disk takes.
constexpr Duration kDiskPatience = std::chrono::seconds(3);

}  // namespace

void LeaderBalancer::role_changed(ShardId shard, const raft::RoleChange& change) {
  const Instant now = shards_.now();
  if (const auto loss = terms_.end(shard, change.term, now)) {
    probe_.leader_lost(*loss);
  }
  if (change.role == raft::RoleName::kLeader) {
    terms_.begin(shard, change.term);
    next_hand_over_ = std::max(next_hand_over_, now + kCalm);
  }
}

void LeaderBalancer::look(Instant now) {
  if (now < next_look_) {
    return;
  }
  next_look_ = now + kHandOverInterval;
  peers_.look(now);
  say_status(now);
  for (LocalShard& local : shards_) {
    if (local.ready_leadership() == nullptr || (now < next_hand_over_ && !has_to_go(local))) {
      continue;
    }
    if (const auto to = successor(local);
        to && shards_.driver().transfer_leadership(group_of(local.id), *to)) {
      next_hand_over_ = now + kHandOverInterval;
      terms_.hand_over(local.id, now + kCalm);
    }
  }
  keep_meta_leader_in_reach(now);
}

// Without that leader, a replica that is new or has restarted cannot learn that it votes, and its
// node does not become ready.
void LeaderBalancer::keep_meta_leader_in_reach(Instant now) {
  const Gossip& gossip = peers_.gossip();
  const raft::Raft* core = shards_.driver().find(membership::kMetaGroup);
  if (core == nullptr || core->leader() == nullptr || !members_.takes_part() ||
      !gossip.misses_somebody(now)) {
    return;
  }
  const membership::LedGroup group = members_.led(membership::kMetaGroup);
  const std::vector<raft::Member>& voters = group.current.voters();
  const auto fit = std::ranges::find_if(voters, [&](const raft::Member& member) {
    return may_succeed(*core, group, member) && gossip.is_complete(member.node, now);
  });
  if (fit != voters.end()) {
    // After a refusal, the next look tries again.
    static_cast<void>(shards_.driver().transfer_leadership(membership::kMetaGroup, fit->replica));
  }
}

bool LeaderBalancer::may_succeed(const raft::Raft& core, const membership::LedGroup& group,
                                 const raft::Member& member) const {
  return member.node != shards_.identity().node && group.target.is_voter(member.replica) &&
         peers_.gossip().may_lead(member.node) && keeps_up(core, member.replica);
}

void LeaderBalancer::leave() {
  leaving_ = true;
  say_status(shards_.now());
}

bool LeaderBalancer::has_to_hand_over() const {
  return std::ranges::any_of(
      shards_, [&](LocalShard& local) { return local.leadership && successor(local); });
}

void LeaderBalancer::say_status(Instant now) {
  const auto led = std::ranges::count_if(
      shards_, [](const LocalShard& local) { return local.leadership.has_value(); });
  peers_.say({.is_leaving = leaving_,
              .waits_for_disk = waits_for_disk(now),
              .holds_wills = holds_wills_,
              .shards_led = static_cast<std::uint64_t>(led)});
}

bool LeaderBalancer::has_to_go(const LocalShard& local) const {
  const membership::LedGroup group = members_.led(group_of(local.id));
  return leaving_ || !group.target.is_voter(group.leader);
}

std::optional<raft::ReplicaId> LeaderBalancer::successor(LocalShard& local) const {
  const raft::Raft& core = shards_.core(local.id);
  const membership::LedGroup group = members_.led(group_of(local.id));
  const std::vector<raft::Member>& voters = group.current.voters();  // A learner cannot lead.
  const Gossip& gossip = peers_.gossip();
  const NodeId self = shards_.identity().node;
  const NodeId home = members_.home_of(local.id);
  const Instant now = shards_.now();
  const auto is_fit = [&](const raft::Member& member) {
    return may_succeed(core, group, member) &&
           local.leadership->processes().attachment_of(member.node) != records::Attachment();
  };
  const auto find = [&](const auto& is_it) {
    std::optional<raft::ReplicaId> found;
    for (const raft::Member& member : voters) {
      found = is_it(member) && (!found || member.node == home) ? member.replica : found;
    }
    return found;
  };
  if (has_to_go(local) && (leaving_ || !planted(Mutant::kDemotedLeaderStays))) {
    const auto fit = find(is_fit);
    return fit ? fit : membership::next_leader(group);
  }
  if (holds_wills_ || waits_for_disk(now) || gossip.misses_somebody(now)) {
    return find([&](const raft::Member& member) {
      return is_fit(member) && gossip.is_complete(member.node, now);
    });
  }
  // Rebalance only while all voters are up and no former one is attached: a new leader would have
  // to wait all over again for the lease of a dead node to expire.
  const bool is_whole = !local.has_former_owner(*members_.membership().record().state) &&
                        std::ranges::all_of(voters, [&](const raft::Member& member) {
                          return member.node == self || is_fit(member);
                        });
  // A node that still copies other shards is busy enough.
  if (!is_whole || home == self || !gossip.is_complete(home, now) || members_.is_incomplete(home)) {
    return std::nullopt;
  }
  return find([&](const raft::Member& member) { return member.node == home; });
}

// A leader must write to its own disk before it answers, however fast the followers are.
bool LeaderBalancer::waits_for_disk(Instant now) const {
  const auto since = shards_.driver().writes_since();
  return since && now >= *since + kDiskPatience;
}

}  // namespace godwit::shard_server
