// The Rebalancer decides how many of this node's clients go to which other node. Every node has
// one, and none leads: an order reaches all by gossip, and each computes the same shares from the
// same counts.
//
// A node with more than its share moves the excess in one round, waits until the counts show the
// result, and looks again. It is not ready meanwhile, so that a load balancer does not bring the
// clients back. If some come back all the same, it takes more rounds. A node gives up when its
// rounds stop helping.
//
// The class is pure. The service thread uses it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/records/peers/node_status.h"

namespace godwit::shard_server {

// Returns whether the numbers of clients differ by at most one, or by a tenth of the lowest.
[[nodiscard]] bool is_balanced(std::uint64_t lowest, std::uint64_t highest);

class Rebalancer {
 public:
  // Moved clients reconnect, and the gossip counts them, within this time.
  static constexpr Duration kSettling = std::chrono::seconds(5);

  // A load balancer notices within this time that a node is not ready.
  static constexpr Duration kProbing = std::chrono::seconds(6);

  struct Move {
    std::uint32_t count = 0;
    std::string server_reference;
  };

  // Takes an operator's order, which this node has to pass on.
  void order(const records::RebalanceOrder& order, Instant now);
  // Call it ten times a second. `serving` has the nodes that can take clients, in any order.
  [[nodiscard]] std::optional<Move> look(std::span<const records::NodeStatus> serving, NodeId self,
                                         Instant now);

  // Returns the id of the rebalance that is under way, or 0.
  [[nodiscard]] std::uint64_t current() const { return run_ ? run_->order.id : 0; }
  // Returns what the other nodes have to hear, without the address of this one.
  [[nodiscard]] records::Rebalancing status() const;

 private:
  struct Share {
    NodeId node;
    std::string client_address;
    std::uint64_t left = 0;  // So many clients still go there in this round.
  };
  struct Run {
    records::RebalanceOrder order;
    Instant next_round;
    Instant ends;                    // Any node that moves clients puts this time off.
    std::uint64_t clients = 0;       // The highest total: clients on their way are counted nowhere.
    std::vector<Share> shares = {};  // Empty between rounds.
    Instant paid_until = {};         // The rate has allowed the moves until this time.
    std::uint64_t excess = 0;        // This node had so many too many at the last round.
    std::uint32_t vain_rounds = 0;
  };

  void begin(const records::RebalanceOrder& order, Instant now);
  void plan_round(std::span<const records::NodeStatus> serving, NodeId self, Instant now);
  [[nodiscard]] std::optional<Move> next_move(Instant now);

  std::optional<Run> run_;
  records::RebalanceOrder given_;  // The order that this node passes on.
  Instant given_until_;
  std::map<NodeId, std::uint64_t> heard_;  // The id of the order in each node's last status.
};

}  // namespace godwit::shard_server
