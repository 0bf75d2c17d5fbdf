// Applicants found a cluster exactly once (P-18). Only the first seed founds, and only while it
// hears from the other seeds that they are applicants too. Silence never counts as consent.
//
//   first node ── offer: a ballot above all that it has seen ──► each other node stores a pledge
//   first node ◄──────────────────── pledge ───────────────────
//   first node stores the first State, and passes it on ───────► each other node stores it
//
// A pledge gives way only to a higher ballot. If the first node loses its disk and offers again,
// either the former foundation has a second member and the new one gets no pledge from it, or the
// former one never gets a second member.
//
// A seed that ran alone founds a cluster of one with its data instead, as soon as the others are
// empty. They are then admitted like any new node.
//
// A cluster of empty seeds begins at the highest feature level that all of them know. One with data
// begins at the level of its store.
//
// Seeds that have all lost their disks cannot know of further nodes, and found a second cluster
// unless that is forbidden. It yields while it hears a node of the first: it serves no client.
//
// The functions are pure.
#pragma once

#include <optional>

#include "cluster/membership/report.h"
#include "cluster/membership/wait.h"

namespace godwit::membership {

// At most one field is set.
struct FoundingStep {
  std::optional<Foundation> pledge;  // The node has to store this pledge, or this offer.
  std::optional<State> founded;      // The node has to store this state, and is its first member.
  std::optional<Wait> wait;
};

// Returns the next step of the applicant at `self`. No peer may have reported a state.
[[nodiscard]] FoundingStep found(const Address& self, const Peers& peers, const Shape& shape);

// At the address of a member, a node of another cluster has only got the wrong disk.
[[nodiscard]] bool is_of_older_cluster(const State& state, const Address& from,
                                       const Report& report);
// Names a node of an older cluster, if a member hears one.
[[nodiscard]] std::optional<Wait> yielding_of(const State& state, const Peers& peers);

}  // namespace godwit::membership
