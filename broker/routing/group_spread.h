// How the members of one shared group are spread over the nodes, and the choice of the node that
// gets the next message at QoS 0. The SharedGroup of that node then chooses the member.
//
// A node is ready if one of its members has room. Only ready nodes are chosen while there are any.
// A change takes one step per node, so that a choice takes constant time.
//
// The class is pure. Each front has its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/ids.h"

namespace godwit::routing {

class GroupSpread {
 public:
  explicit GroupSpread(NodeId self) : self_(self) {}

  // Records that `node` has so many members, of which `full` have no room. Returns true if the node
  // has got its first member or lost its last one.
  bool set(NodeId node, std::uint32_t members, std::uint32_t full);
  [[nodiscard]] bool empty() const { return nodes_.empty(); }
  [[nodiscard]] bool has_members_here() const { return has_members_here_; }
  [[nodiscard]] bool is_ready_here() const { return is_ready_here_; }

  // Without a hash, a node gets one message in turn for each member with room. With a hash, it gets
  // a share of all hashes by its number of members, and all nodes choose alike. Requires !empty().
  [[nodiscard]] NodeId choose(std::optional<std::uint64_t> hash);
  // Returns a ready node other than this one, for a message that no member here can take. With a
  // hash this takes one step per node.
  [[nodiscard]] std::optional<NodeId> choose_other(std::optional<std::uint64_t> hash);

 private:
  // Hashes fall into this many buckets, and the node of each is computed once.
  static constexpr std::size_t kBuckets = 2'048;

  struct Node {
    NodeId id;
    std::uint32_t members = 0;
    std::uint32_t with_room = 0;
  };

  void list_candidates();
  [[nodiscard]] NodeId next_in_turn();
  void end_turn();
  // Returns a position in `candidates_`.
  [[nodiscard]] std::size_t winner_of(std::size_t bucket, std::optional<NodeId> without) const;

  NodeId self_;
  std::vector<Node> nodes_;       // Sorted by id.
  std::vector<Node> candidates_;  // The ready nodes, or all if none is ready.
  bool has_members_here_ = false;
  bool is_ready_here_ = false;
  std::size_t turn_ = 0;     // Position in `candidates_`.
  std::uint32_t given_ = 0;  // Messages that this candidate has had in its turn.
  // Position in `candidates_` plus one, by bucket; 0 means not computed. Empty until it is needed.
  std::vector<std::uint16_t> winners_;
};

}  // namespace godwit::routing
