// The node's view of who else wants a topic: from filters to destinations: other
// I/O threads, and in a cluster nodes (clean sessions) and shards (durable ones).
//
// It knows filters by their fingerprints (level_prints.h): a topic costs one look for each shape of
// filters there is, a filter 20 to 25 bytes, whatever its text. Only the first 64 shapes have that;
// filters of others are few, or somebody's attack, and lie in a tree (filter_tree.h).
//
// The destination matches exactly again, so a destination too many costs a hop, never a delivery;
// one too few would lose messages and must not happen (P-1).
//
// Pure and single-threaded: readers never lock because each has its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/ids.h"
#include "base/siphash.h"
#include "broker/mqtt/topic.h"

namespace godwit::routing {

struct Destination {
  enum class Kind : std::uint8_t {
    kIoThread,
    kNode,
    kNodeAtQos0,  // A node that wants only what is published at QoS 0.
    kShard,
    kGroup,
    kGroupAtNodes  // A shared group with members who are connected somewhere.
  };
  Kind kind = Kind::kIoThread;
  std::uint64_t number = 0;  // Of the ThreadIndex, NodeId, ShardId or shared group.

  [[nodiscard]] static Destination of(ThreadIndex thread) {
    return {Kind::kIoThread, thread.value()};
  }
  [[nodiscard]] static Destination of(NodeId node, bool takes_all) {
    return {takes_all ? Kind::kNode : Kind::kNodeAtQos0, node.value()};
  }
  [[nodiscard]] static Destination of(ShardId shard) { return {Kind::kShard, shard.value()}; }
  // One whose messages are kept in a shard.
  [[nodiscard]] static Destination of_group(std::uint64_t group) { return {Kind::kGroup, group}; }
  [[nodiscard]] static Destination of_group_at_nodes(std::uint64_t group) {
    return {Kind::kGroupAtNodes, group};
  }
  friend bool operator==(const Destination&, const Destination&) = default;
};

class RouteTable {
 public:
  explicit RouteTable(HashKey key);
  RouteTable(RouteTable&&) noexcept;
  RouteTable& operator=(RouteTable&&) noexcept;
  ~RouteTable();

  // A destination's interest in a filter is counted: as many removes as adds end it. True if this
  // was the first.
  bool add(TenantId tenant, mqtt::TopicFilter filter, Destination destination);
  // True if this was the last.
  bool remove(TenantId tenant, mqtt::TopicFilter filter, Destination destination);

  // Appends each interested destination once.
  void lookup(TenantId tenant, mqtt::TopicName topic, std::vector<Destination>& out) const;

  // With no foreign destination at all the hot path does not even look.
  [[nodiscard]] bool empty() const;
  // What it costs, about.
  [[nodiscard]] std::size_t bytes() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace godwit::routing
