#include "broker/shard_server/peers/gossip.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {
namespace {

// A node acts on a lost link only after this time: a shorter outage ends before leaders could move.
constexpr Duration kPatience = std::chrono::seconds(3);
// A node counts as dead when no new status of it arrives for this long.
constexpr Duration kSilence = std::chrono::seconds(3);
// The last status of a dead node may arrive this much later through another node.
constexpr Duration kDetour = std::chrono::milliseconds(1'500);

}  // namespace

void Gossip::see(NodeId node, bool is_reached, Instant now) {
  std::optional<Instant>& lost_at = members_.at(node).lost_at;
  if (is_reached) {
    lost_at.reset();
  } else if (!lost_at) {
    lost_at = now;
  }
}

void Gossip::say(records::NodeStatus status) {
  records::NodeStatus& ours = members_.at(self_).status;
  status.node = self_;
  // The time makes even the first status of a process newer than the last of the one before.
  status.version = std::max(ours.version + 1, status.started_ms);
  ours = std::move(status);
}

bool Gossip::hear(const records::NodeStatus& status, Instant now) {
  const auto found = members_.find(status.node);
  if (found == members_.end() ||
      (status.version <= found->second.status.version && !planted(Mutant::kHearsOldStatus))) {
    return false;
  }
  Member& member = found->second;
  if (status.node == self_) {
    // The status is from an earlier process of this node. Our next version must be higher.
    member.status.version = status.version;
    return false;
  }
  member.status = status;
  member.heard = now;
  return true;
}

std::vector<records::NodeStatus> Gossip::told() const {
  std::vector<records::NodeStatus> all;
  for (const auto& [node, member] : members_) {
    if (member.status.version > 0) {
      all.push_back(member.status);
    }
  }
  return all;
}

std::vector<records::NodeStatus> Gossip::lacked_by(NodeId node) const {
  std::vector<records::NodeStatus> some;
  for (const auto& [other, member] : members_) {
    if (member.status.version > 0 && (other == self_ || !says_it_reaches(node, other))) {
      some.push_back(member.status);
    }
  }
  return some;
}

std::optional<NodeId> Gossip::way_to(NodeId node) const {
  if (!members_.contains(node)) {
    return std::nullopt;  // Another node may still report that it reaches a former member.
  }
  const auto found = std::ranges::find_if(members_, [&](const auto& one) {
    return one.first != self_ && !one.second.lost_at && says_it_reaches(one.first, node);
  });
  return found == members_.end() ? std::nullopt : std::optional(found->first);
}

bool Gossip::runs(NodeId node, Instant now) const {
  const Member& member = members_.at(node);
  return !member.lost_at ||
         (member.heard > *member.lost_at + kDetour && now < member.heard + kSilence);
}

bool Gossip::misses_somebody(Instant now) const {
  return std::ranges::any_of(members_, [&](const auto& one) {
    const std::optional<Instant>& lost_at = one.second.lost_at;
    return lost_at && now >= *lost_at + kPatience && runs(one.first, now);
  });
}

bool Gossip::is_complete(NodeId node, Instant now) const {
  return std::ranges::all_of(members_, [&](const auto& one) {
    return one.first == node || says_it_reaches(node, one.first) || !runs(one.first, now);
  });
}

std::set<Gossip::Voters> Gossip::voters() const {
  Voters all;
  std::ranges::transform(members_, std::back_inserter(all), [](auto& one) { return one.first; });
  return voters_.empty() ? std::set{all} : voters_;
}

bool Gossip::is_full(Instant now) const {
  return std::ranges::any_of(voters(), [&](const Voters& some) { return are_full(some, now); });
}

bool Gossip::is_all_full(Instant now) const {
  return std::ranges::all_of(voters(), [&](const Voters& some) { return are_full(some, now); });
}

bool Gossip::are_full(const Voters& some, Instant now) const {
  const auto lacks_space = [&](NodeId node) {
    return is_there(node, now) && members_.at(node).status.lacks_space;
  };
  const auto has_space = [&](NodeId node) { return is_there(node, now) && !lacks_space(node); };
  return std::ranges::any_of(some, lacks_space) &&
         2 * std::ranges::count_if(some, has_space) <= std::ssize(some);
}

bool Gossip::others_have_space(Instant now) const {
  return is_majority([&](NodeId node) {
    return node != self_ && is_there(node, now) && !members_.at(node).status.lacks_space;
  });
}

bool Gossip::is_majority(const std::function<bool(NodeId)>& counts) const {
  return std::ranges::all_of(voters(), [&](const Voters& some) {
    return 2 * std::ranges::count_if(some, counts) > std::ssize(some);
  });
}

bool Gossip::is_there(NodeId node, Instant now) const {
  return runs(node, now) || now < *members_.at(node).lost_at + kPatience;
}

bool Gossip::says_it_reaches(NodeId node, NodeId other) const {
  // A shard's configuration may name a node that is no member any more, or not yet.
  const auto found = members_.find(node);
  return found != members_.end() && std::ranges::count(found->second.status.reached, other) > 0;
}

}  // namespace godwit::shard_server
