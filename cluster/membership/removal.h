// A removal has three steps, and each is a state of the meta group:
//
//   the node retires ──► its votes are elsewhere, and it stops ──► the state no longer names it
//
// In a spread cluster several nodes may retire at once, and each stays until it has no replica.
// This file decides whether a removal may begin, and when it is complete.
//
// The functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/membership/report.h"

namespace godwit::membership {

struct RemovalRefusal {
  enum class Reason : std::uint8_t {
    kNoMember,
    kBusy,      // The node at `address` is being removed.
    kLastNode,  // The node is the only one.
    kTooFew,    // Fewer than three nodes would stay, and the operator has not agreed to that.
    kLastSeed,  // A new node would find no member to ask.
    // The node at `address` would have to take votes, and cannot for one of these reasons.
    kDown,
    kIncomplete,
    kLacksSpace,
    kThreeCopies,  // Fewer than three nodes would stay in a spread cluster.
    kFiveCopies,
    kZones,  // One zone would have a majority of five copies.
  };
  static constexpr std::size_t kReasons = 11;

  Reason reason = Reason::kNoMember;
  Address address;
  friend bool operator==(const RemovalRefusal&, const RemovalRefusal&) = default;
};

// Returns nothing if the node may retire, or does so already.
[[nodiscard]] std::optional<RemovalRefusal> judge(const Removal& removal, const State& state,
                                                  const Peers& peers);

// Returns whether a node that retires is no longer needed by any group.
[[nodiscard]] bool may_stop_for_good(const State& state, const Peers& peers, const Node& node);

// Returns whether the next state may leave out a node that retires.
[[nodiscard]] bool may_drop(const State& state, const Peers& peers, const Node& node);

// Returns the name that metrics and logs use.
[[nodiscard]] std::string_view name_of(RemovalRefusal::Reason reason);
// Returns sentences that tell an operator why nothing is removed, and what to do.
[[nodiscard]] std::string describe(const RemovalRefusal& refusal);

}  // namespace godwit::membership
