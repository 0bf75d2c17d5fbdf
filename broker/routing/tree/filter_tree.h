// The tree of topic filters, level by level, with a set of entries where a filter ends.
//
// TopicIndex stores subscribers in the tree, and RouteTable stores destinations; to the tree both
// are a four-byte key and a four-byte value. Every node costs 32 bytes, plus 4 to 8 for its bucket.
// One keyed hash table over (parent, level) finds the literal children for the whole tree, so no
// node has its own table. The children `+` and `#` are indexes in the node.
//
// Matching walks the topic once and tracks the set of nodes that match so far. It does not recurse,
// so the depth of a filter costs no stack (E-093). It stops as soon as no filter can match.
//
// The class is pure; one index owns the tree and uses it on its thread. `match` uses scratch space
// of the tree, so two threads must not call it at the same time. They may call `walk`.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "broker/mqtt/text/topic.h"
#include "broker/routing/linear_hash.h"
#include "broker/routing/slab.h"
#include "broker/routing/tree/entry_set.h"
#include "broker/routing/tree/level_table.h"
#include "broker/routing/tree/match_memo.h"

namespace godwit::routing {

struct NodeTag;
using NodeIndex = StrongId<NodeTag, std::uint32_t>;  // 0: none.

class FilterTree {
 public:
  explicit FilterTree(const HashKey& key);
  FilterTree(const FilterTree&) = delete;
  FilterTree& operator=(const FilterTree&) = delete;

  struct Put {
    NodeIndex node;                         // The node at which the filter ends.
    std::optional<std::uint32_t> replaced;  // The old value; none if the entry is new.
  };
  // Adds the entry or replaces the value of its key.
  Put put(TenantId tenant, mqtt::TopicFilter filter, Entry entry);
  // Returns the node at which the filter ends; none if the filter has no entries. A filter keeps
  // its node and that node's index as long as it has an entry.
  [[nodiscard]] NodeIndex find(TenantId tenant, mqtt::TopicFilter filter) const;
  // Returns null if the filter has no entry with this key, or if `node` is none. The pointer is
  // valid until the tree changes.
  [[nodiscard]] std::uint32_t* find(NodeIndex node, std::uint32_t key);
  // Returns true if the entry existed. Frees the nodes and levels that become unused.
  bool erase(NodeIndex node, std::uint32_t key);
  // Erases the entries of all filters with this key. It visits every node.
  void erase_all(std::uint32_t key);
  // Builds, from its levels, the pattern of the filter that ends at `node`.
  void pattern(NodeIndex node, std::string& out) const;

  // Returns the nodes whose filters match. Each node appears once and has at least one entry. The
  // result is valid until the next call. Allocates only while the scratch space grows.
  [[nodiscard]] std::span<const NodeIndex> match(TenantId tenant, mqtt::TopicName topic);
  struct Walk {
    std::vector<NodeIndex> hits;
    std::vector<NodeIndex> fitting;
    std::vector<NodeIndex> fitting_next;
  };
  // Finds the same nodes without the cache, and puts them into `scratch.hits`.
  void walk(TenantId tenant, mqtt::TopicName topic, Walk& scratch) const;
  [[nodiscard]] std::span<const Entry> entries(NodeIndex node) const {
    return pool_.entries(nodes_[node].entries);
  }

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] std::size_t node_count() const { return node_count_; }
  // Returns the approximate memory use, without the unused space of blocks and tables.
  [[nodiscard]] std::size_t bytes() const {
    return node_count_ * kNodeBytes + levels_.bytes() + pool_.bytes();
  }

 private:
  // Two nodes fill a cache line, and no node crosses a line boundary.
  struct alignas(32) Node {
    NodeIndex parent;
    std::uint32_t word = 0;  // LevelIndex of a literal level; in a tenant's root, the TenantId.
    NodeIndex next;
    NodeIndex plus;
    NodeIndex hash;
    std::uint32_t literal_children = 0;
    EntrySet entries;
  };
  static_assert(sizeof(Node) == 32);  // Six numbers of four bytes, and eight for the entries.
  // The size of a node, including its bucket.
  static constexpr std::size_t kNodeBytes = sizeof(Node) + sizeof(NodeIndex);
  // This is the memory budget of a subscription whose filter is unique but whose levels are shared.
  // With two threads it needs a node and a bucket in the index of one thread and in the routes of
  // the other (2 x 36), and a FilterId in its session's list with as much unused space (8). A
  // unique level would add 2 x 36.
  static_assert(2 * kNodeBytes + 2 * sizeof(FilterId) <= 150);

  struct HashOfNode {
    HashKey key;
    [[nodiscard]] std::uint32_t operator()(NodeIndex parent, std::uint32_t word) const;
    std::uint32_t operator()(const Node& node) const { return (*this)(node.parent, node.word); }
  };

  [[nodiscard]] NodeIndex literal_child(NodeIndex parent, std::uint32_t word) const;
  [[nodiscard]] std::string_view level_of(const Node& node) const;
  [[nodiscard]] NodeIndex find_or_make_node(TenantId tenant, mqtt::TopicFilter filter);
  [[nodiscard]] NodeIndex find_or_make_root(TenantId tenant);
  [[nodiscard]] NodeIndex find_or_make_child(NodeIndex parent, std::string_view level);
  [[nodiscard]] NodeIndex make_node(NodeIndex parent, std::uint32_t word);
  void prune(NodeIndex node);
  void detach(NodeIndex node);
  void step(std::string_view level, bool wildcards, Walk& scratch) const;
  void hit(NodeIndex node, Walk& scratch) const;

  HashOfNode hash_of_;
  LevelTable levels_;
  Slab<Node, NodeIndex> nodes_;
  LinearHash<Node, NodeIndex, HashOfNode> literals_;
  EntryPool pool_;
  std::size_t size_ = 0;
  std::size_t node_count_ = 0;
  std::uint64_t changes_ = 0;  // Number of changes that may affect a match result.
  MatchMemo<NodeIndex> memo_;
  Walk walk_;  // Scratch space of match().
};

}  // namespace godwit::routing
