#include "cluster/membership/voters/next_configuration.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

namespace {

bool may_vote(const LedGroup& group, raft::ReplicaId replica) {
  return group.current.is_voter(replica) || planted(Mutant::kVotesBeforeCaughtUp) ||
         (group.current.is_member(replica) && group.has_caught_up(replica));
}

// A voter that has to go stays until a learner is ready to take its vote. Those that answer stay
// longest.
std::vector<raft::Member> next_voters(const LedGroup& group) {
  std::vector<raft::Member> voters;
  std::vector<raft::Member> going;
  std::ranges::copy_if(group.target.voters(), std::back_inserter(voters),
                       [&](const raft::Member& one) { return may_vote(group, one.replica); });
  for (const raft::Member& one : group.current.voters()) {
    if (group.target.is_voter(one.replica)) {
      continue;
    }
    const bool is_leader = one.replica == group.leader && !planted(Mutant::kLeaderDemotesItself);
    (is_leader ? voters : going).push_back(one);
  }
  const std::size_t needed = std::min(group.current.voters().size(), group.target.voters().size());
  if (voters.size() < needed) {
    std::stable_partition(going.begin(), going.end(), [&](const raft::Member& one) {
      return group.has_caught_up(one.replica);
    });
    going.resize(needed - voters.size());
    voters.append_range(going);
  }
  return voters;
}

// A joint configuration commits nothing without a majority of its new voters, and has no way back.
bool would_answer(const LedGroup& group, const std::vector<raft::Member>& voters) {
  const auto answers = [&](const raft::Member& one) {
    return one.replica == group.leader || group.has_caught_up(one.replica);
  };
  return 2 * std::ranges::count_if(voters, answers) > std::ssize(voters) ||
         planted(Mutant::kVotesBeforeCaughtUp);
}

}  // namespace

std::optional<raft::ReplicaId> next_leader(const LedGroup& group) {
  if (group.target.is_voter(group.leader) || planted(Mutant::kLeaderDemotesItself)) {
    return std::nullopt;
  }
  const std::vector<raft::Member>& voters = group.current.voters();
  const auto found = std::ranges::find_if(voters, [&](const raft::Member& one) {
    return group.target.is_voter(one.replica) && group.has_caught_up(one.replica);
  });
  return found == voters.end() ? std::nullopt : std::optional(found->replica);
}

std::optional<raft::Configuration> next_configuration(const LedGroup& group) {
  if (group.current.joint() || group.current == group.target || next_leader(group)) {
    return std::nullopt;
  }
  raft::Configuration::Parts parts{.voters = next_voters(group)};
  if (!would_answer(group, parts.voters)) {
    parts.voters = group.current.voters();
  }
  // Learners that the target no longer names are left out.
  std::ranges::copy_if(
      group.target.members(), std::back_inserter(parts.learners),
      [&](const raft::Member& one) { return std::ranges::count(parts.voters, one) == 0; });
  auto next = raft::Configuration::make(std::move(parts));
  return next && *next != group.current ? std::optional(*std::move(next)) : std::nullopt;
}

}  // namespace godwit::membership
