// A cutoff names publishes of a node that no shard may take any more, because their clients may
// have gone on elsewhere (P-27, docs/internals/cutoffs.md). Its numbers only rise, so tables of
// cutoffs can be merged in any order.
//
// The types are values. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "broker/records/ids.h"

namespace godwit::records {

// An Author is the connection on which a publish has come.
struct Author {
  ShardId home;                // The shard of its client id.
  bool is_registered = false;  // It has no session there (P-12).
  Epoch epoch;                 // 0 means that no client has published the message.
  ConnectionNumber connection;
};

struct Cutoff {
  NodeId node;
  ShardId shard;
  Epoch connections = {};      // The node's connections with this home and a lower epoch are over.
  Epoch registered = {};       // The same holds for registered clients below this epoch.
  std::uint64_t given_up = 0;  // So often the node has given up publishes in its lane to the shard.

  [[nodiscard]] bool covers(const Author& author) const {
    return author.epoch != Epoch() &&
           (author.epoch < connections || (author.is_registered && author.epoch < registered));
  }
  friend bool operator==(const Cutoff&, const Cutoff&) = default;
};
using Cutoffs = std::vector<Cutoff>;

// A table has at most one cutoff for each node and shard.
class CutoffTable {
 public:
  // Returns whether any number has risen.
  bool raise(const Cutoff& cutoff);
  [[nodiscard]] bool includes(const Cutoff& cutoff) const;
  void forget(NodeId node) { nodes_.erase(node); }

  [[nodiscard]] Cutoff find(NodeId node, ShardId shard) const;
  [[nodiscard]] Cutoffs of(NodeId node) const;
  [[nodiscard]] std::vector<NodeId> nodes() const;
  // Returns the sum of all numbers of a node. It tells a table from each of its earlier states.
  [[nodiscard]] std::uint64_t sum_of(NodeId node) const;
  // Returns the cutoffs that have risen since the last call with this cursor, which begins at 0.
  [[nodiscard]] Cutoffs take_news(std::uint64_t& cursor) const;

 private:
  struct Raised {
    Cutoff cutoff;
    std::uint64_t at = 0;  // The value of `raises_` then.
  };
  struct OfNode {
    std::map<ShardId, Raised> shards;
    std::uint64_t sum = 0;
    std::uint64_t raised_at = 0;  // The latest of its shards.
  };

  std::map<NodeId, OfNode> nodes_;
  std::uint64_t raises_ = 0;
};

}  // namespace godwit::records
