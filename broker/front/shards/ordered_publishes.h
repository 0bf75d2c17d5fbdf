// Follows the RETAIN publishes that the shard of their topic passes on (P-24), until all their
// destinations have them. That gives PUBACK its meaning, and bounds the outboxes of those shards.
//
//   QoS 1:  lane ──► stored ──► AwaitArrival to the topic's shard ──► PUBACK
//   QoS 2:  Qos2Receive and AwaitArrival to the session's shard
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "broker/front/common/ids.h"
#include "broker/front/shards/shard_link.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::front {

// Returns whether the live copies of a publish go through the shard of its topic.
[[nodiscard]] bool is_ordered(const mqtt::Publish& publish, const ShardSettings& shards);

class OrderedPublishes {
 public:
  // While the copies on their way have this size, the front reads no further such publish.
  static constexpr std::size_t kCopiesBytesMax = std::size_t{8} << 20U;

  explicit OrderedPublishes(ShardLink& link) : link_(&link) {}

  // Notes a QoS 1 publish that is on its way to `to.retained`.
  void begin(std::uint64_t pending_ack, const records::Destinations& to, std::size_t record_bytes);
  // That shard has the publish. Returns true if its acknowledgement has to wait for the copies.
  // If the leader has added receivers, they are in the `further` shards or at any node.
  [[nodiscard]] bool follow(std::uint64_t pending_ack, Instant now,
                            const std::vector<ShardId>& further);
  // That shard may not get the publish.
  void forget(std::uint64_t pending_ack);

  // A Wait names the acknowledgements or the connection that one AwaitArrival holds back.
  struct Wait {
    Instant since;
    std::size_t bytes = 0;
    std::vector<std::uint64_t> pending_acks = {};
    std::optional<ConnectionId> held = {};  // This connection's input waits.
  };
  // The reply is for a waiter of the kind kArrival, whose number `end` takes.
  void ask(ShardId shard, records::AwaitArrival await, Wait wait);
  // Returns an empty Wait if it has ended before.
  [[nodiscard]] Wait end(std::uint64_t number);
  // Returns the number of the oldest wait if it began before `time`. A wait that holds a connection
  // is left out: it stops nobody else, and the next publish must not overtake (P-22).
  [[nodiscard]] std::optional<std::uint64_t> begun_before(Instant time) const;

  [[nodiscard]] bool is_full() const { return bytes_ >= kCopiesBytesMax; }
  // Returns how much the copies of a record count towards kCopiesBytesMax.
  [[nodiscard]] static std::size_t cost_of(const records::Destinations& to,
                                           std::size_t record_bytes);

 private:
  struct Unstored {
    records::Destinations to;
    std::size_t bytes = 0;
  };

  ShardLink* link_;
  std::unordered_map<std::uint64_t, Unstored> unstored_;  // By pending acknowledgement.
  std::map<std::uint64_t, Wait> waits_;
  std::uint64_t last_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace godwit::front
