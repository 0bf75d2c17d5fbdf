// RouteTable maps filters to the other destinations that want matching messages: other I/O threads,
// and in a cluster also nodes (for clean sessions) and shards (for persistent sessions).
//
// The table stores fingerprints of filters (fingerprints/level_fingerprints.h). A topic costs one
// lookup per shape in use, and a filter costs 20 to 25 bytes, whatever its text. Only the first 64
// shapes use fingerprints. Filters of further shapes are rare, or an attack, and go to a tree
// (tree/filter_tree.h).
//
// The destination matches each message again, exactly. So an extra destination costs a hop but
// never causes a wrong delivery. A missing destination would lose messages and must not occur
// (P-1).
//
// The class is pure and has no lock. process_routes.h lets several threads use one table.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "broker/mqtt/text/part.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::routing {

struct Destination {
  enum class Kind : std::uint8_t {
    kIoThread,
    kNode,
    kNodeAtQos0,  // A node that wants only what is published at QoS 0.
    kShard,
    kGroup,
    kGroupAtNodes  // A shared group with members that are connected to some node.
  };
  Kind kind = Kind::kIoThread;
  std::uint64_t number = 0;  // The ThreadIndex, NodeId, ShardId or id of the shared group.
  // A lookup returns a group once for each number of parts that some member is in.
  std::uint8_t parts = 1;

  [[nodiscard]] static Destination of(ThreadIndex thread) {
    return {Kind::kIoThread, thread.value()};
  }
  [[nodiscard]] static Destination of(NodeId node, bool takes_all) {
    return {takes_all ? Kind::kNode : Kind::kNodeAtQos0, node.value()};
  }
  [[nodiscard]] static Destination of(ShardId shard) { return {Kind::kShard, shard.value()}; }
  // The clean sessions of a shard are a destination of their own.
  [[nodiscard]] static Destination of_clean(ShardId shard) {
    return {Kind::kShard, std::uint64_t{shard.value()} + UINT16_MAX + 1U};
  }
  // Returns the destination for a shared group whose messages are stored in a shard.
  [[nodiscard]] static Destination of_group(std::uint64_t group) { return {Kind::kGroup, group}; }
  [[nodiscard]] static Destination of_group_at_nodes(std::uint64_t group) {
    return {Kind::kGroupAtNodes, group};
  }
  [[nodiscard]] ShardId shard() const { return ShardId(static_cast<std::uint16_t>(number)); }
  [[nodiscard]] bool is_clean() const { return kind == Kind::kShard && number > UINT16_MAX; }
  friend bool operator==(const Destination&, const Destination&) = default;
};

// The filters of full queues are routes of a second tenant, so they reach every node as routes do.
// The two highest bits of that tenant are 01, which no other has.
[[nodiscard]] constexpr TenantId full_queues_of(TenantId tenant) {
  return TenantId(tenant.value() | 1U << 30U);
}
[[nodiscard]] constexpr bool is_of_full_queues(TenantId tenant) {
  return tenant.value() >> 30U == 1;
}

// The routes of clean sessions travel under a third tenant, whose highest bits are 10. This
// function converts both ways; a table has them under their own tenant, for Destination::of_clean.
[[nodiscard]] constexpr TenantId toggle_clean(TenantId tenant) {
  return TenantId(tenant.value() ^ 1U << 31U);
}
[[nodiscard]] constexpr bool is_of_clean(TenantId tenant) { return tenant.value() >> 30U == 2; }

// The filters of queues that take QoS 0 are routes of two further tenants, whose highest bits are
// 1100 and 1101. The second is for messages with RETAIN.
[[nodiscard]] constexpr TenantId qos0_queues_of(TenantId tenant, bool retain) {
  return TenantId(tenant.value() | (retain ? 0xDU : 0xCU) << 28U);
}
[[nodiscard]] constexpr bool is_of_qos0_queues(TenantId tenant) {
  return tenant.value() >> 29U == 6;
}

// The route of a queue in parts has its part in the bits 16 to 27 of any of these tenants. A table
// has it under the tenant without them. A shard is then found only for the topics of that part.
inline constexpr unsigned kPartShift = 16;
[[nodiscard]] constexpr TenantId with_part(TenantId tenant, mqtt::Part part) {
  return TenantId(tenant.value() | part.number() << kPartShift);
}
[[nodiscard]] constexpr mqtt::Part part_in(TenantId tenant) {
  return mqtt::Part::from_number(tenant.value() >> kPartShift);
}
[[nodiscard]] constexpr TenantId without_part(TenantId tenant) {
  return TenantId(tenant.value() ^ part_in(tenant).number() << kPartShift);
}

// The first part of a connector has its client id as a route of this tenant, whose highest bits are
// 1110. So every node knows how many parts there are.
[[nodiscard]] constexpr TenantId connectors_with(std::uint8_t parts) {
  return TenantId(0xEU << 28U | parts);
}

// Each history has kHistoryRoute as a route of this tenant. So every node knows whether there is
// one.
inline constexpr TenantId kHistories = connectors_with(0);
inline constexpr std::string_view kHistoryRoute = "$history";

class RouteTable {
  class State;
  struct Scratch;

 public:
  // A Reader has the scratch space and the cached results of one thread. Several readers may search
  // at once while the table does not change. The table must outlive them.
  class Reader {
   public:
    explicit Reader(const RouteTable& table);
    ~Reader();

    // Appends the cached result for this version of the table, or returns false. It does not touch
    // the table.
    bool recall(TenantId tenant, mqtt::TopicName topic, std::uint64_t version,
                std::vector<Destination>& out) const;
    // Appends each interested destination once, and caches the result.
    void search(TenantId tenant, mqtt::TopicName topic, std::vector<Destination>& out);

   private:
    const State* table_;
    std::unique_ptr<Scratch> scratch_;
  };

  explicit RouteTable(HashKey key);
  RouteTable(RouteTable&&) noexcept;
  RouteTable& operator=(RouteTable&&) noexcept;
  ~RouteTable();

  // A destination's interest in a filter is reference-counted: it ends after as many removes as
  // adds. Each generation counts apart. Returns true if this is the first reference.
  bool add(TenantId tenant, mqtt::TopicFilter filter, Destination destination,
           std::uint32_t generation = 0);
  // Returns true if this was the last reference.
  bool remove(TenantId tenant, mqtt::TopicFilter filter, Destination destination,
              std::uint32_t generation = 0);
  // Removes the destination's routes of the generations from `first` to before `end`. It passes
  // over the table once for each of them that has routes.
  void sweep(Destination destination, std::uint32_t first, std::uint32_t end);

  // Appends each interested destination once.
  void lookup(TenantId tenant, mqtt::TopicName topic, std::vector<Destination>& out) const;

  // Returns true if the table has no destination; the hot path then skips the lookup.
  [[nodiscard]] bool empty() const;
  [[nodiscard]] bool has_full_queues() const;
  [[nodiscard]] bool has_qos0_queues() const;
  [[nodiscard]] bool has_parts() const;
  // Returns the most parts that a member of the group is in, or 0 if there is none.
  [[nodiscard]] std::uint8_t parts_of(std::uint64_t group) const;
  // Returns the approximate memory use.
  [[nodiscard]] std::size_t bytes() const;
  // The version rises whenever the result of a lookup may change.
  [[nodiscard]] std::uint64_t version() const;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace godwit::routing
