// FormerMembers finds out when no member listens to a former one any more. A node refuses the
// streams of a former member from the moment at which it stores a state without it.
//
// Ids are never given twice, so one state answers for all nodes that have left before it.
//
// Owned by the MembershipDriver, used on the shard server's thread. Pure.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "base/time.h"
#include "cluster/membership/report.h"

namespace godwit::shard_server {

class FormerMembers {
 public:
  // So many states are followed at once. A further one takes the place of the newest.
  static constexpr std::size_t kRoundsMax = 8;

  explicit FormerMembers(Duration delay) : delay_(delay) {}

  // `stored` has a state.
  void look(const membership::Record& stored, const membership::Peers& peers, Instant now);
  // Returns whether all members had a state without the node at least `delay` ago. It stays true.
  [[nodiscard]] bool is_shut_out(NodeId node) const { return known_to_all_.is_former(node); }
  // Returns what the node should store as Record::known_removals.
  [[nodiscard]] std::uint32_t known_removals() const { return known_removals_; }

 private:
  struct Round {
    membership::State state;
    // These members have not reported the state yet. Any later member begins with a newer one.
    std::vector<membership::Node> awaited;
    Instant ends = kNever;
  };

  const Duration delay_;
  std::deque<Round> rounds_;
  membership::State known_to_all_;
  std::uint32_t known_removals_ = 0;
};

}  // namespace godwit::shard_server
