#include "cluster/membership/next_configuration.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/mutant.h"

namespace godwit::membership {

std::optional<raft::Configuration> next_configuration(
    const raft::Configuration& current, const raft::Configuration& target,
    const std::function<bool(raft::ReplicaId)>& has_caught_up) {
  if (current.joint() || current == target) {
    return std::nullopt;
  }
  const auto may_vote = [&](const raft::Member& member) {
    return current.is_voter(member.replica) || planted(Mutant::kVotesBeforeCaughtUp) ||
           (current.is_member(member.replica) && has_caught_up(member.replica));
  };
  if (std::ranges::all_of(target.voters(), may_vote)) {
    return target;
  }
  // Learners that the target no longer names are left out.
  raft::Configuration::Parts parts{.voters = current.voters()};
  std::ranges::copy_if(target.members(), std::back_inserter(parts.learners),
                       [&](const raft::Member& one) { return !current.is_voter(one.replica); });
  auto learning = raft::Configuration::make(std::move(parts));
  return learning && *learning != current ? std::optional(*std::move(learning)) : std::nullopt;
}

}  // namespace godwit::membership
