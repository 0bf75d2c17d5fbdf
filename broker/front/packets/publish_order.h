// Keeps the order of a client's publishes on a topic (P-22) although they take two ways: a RETAIN
// message passes the shard of its topic (P-24), and any other goes to its destinations directly.
//
// A publish waits, unread, while an earlier one of its client, topic and QoS may be on the other
// way. So only a change of the way stops a stream. Tables hold the number of the last publish on
// each way, by a hash of those three. A collision only causes a needless wait.
//
// A SUBSCRIBE or UNSUBSCRIBE waits likewise for the client's RETAIN messages at QoS 2. Their PUBREC
// is enough for SubscribeOrder, but it does not say that they have arrived.
//
// Only a cluster uses this class. Thread: the front's. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "broker/front/connections/lifecycle.h"
#include "broker/front/fanout/qos0_queues.h"
#include "broker/front/shards/held_leases.h"
#include "broker/front/shards/ordered_publishes.h"
#include "broker/front/shards/pending_acks.h"
#include "broker/front/shards/pending_retained.h"
#include "broker/mqtt/frame.h"

namespace godwit::front {

class PublishOrder {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    const HeldLeases& leases;
    OrderedPublishes& ordered;
    PendingAcks& pending_acks;
    Lifecycle& lifecycle;
    ShardLink& link;
    Wire& wire;
    Qos0Queues& qos0_queues;
    PendingRetained& pending_retained;
  };
  explicit PublishOrder(const Needs& needs) : needs_(needs) {}

  // Returns true if this packet of an open connection has to wait; it is read again after a
  // ResumeInput.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame, Instant now) {
    constexpr unsigned kQosAndRetainBits = 0x07;
    if (frame.type == mqtt::PacketType::kPublish) {
      return (frame.flags & kQosAndRetainBits) != 0 && holds_publish(connection, frame, now);
    }
    return (frame.type == mqtt::PacketType::kSubscribe ||
            frame.type == mqtt::PacketType::kUnsubscribe) &&
           holds_subscription(connection, frame, now);
  }
  // Ends a wait of OrderedPublishes. If its messages may not have arrived, the clients that wait
  // for their PUBACK are disconnected.
  void end_wait(std::uint64_t number, bool have_arrived);
  // Takes the number of a waiter of the kind kQueuedQos0.
  void qos0_is_answered(std::uint64_t number);
  // Call this after the answers of shards.
  void advance(Instant now);

 private:
  // The numbers of the last publishes with one hash.
  struct Last {
    std::uint64_t direct = 0;
    std::uint64_t ordered = 0;
    std::uint64_t unstamped = 0;  // A retained value at QoS 0, below feature level 4.
  };
  enum class Table : std::uint8_t {
    kAtLeastOnce,  // It has the numbers of PendingAcks; the other has those of `count_`.
    kExactlyOnce,
  };

  [[nodiscard]] bool holds_publish(Connection& connection, const mqtt::Frame& frame, Instant now);
  [[nodiscard]] bool holds_subscription(Connection& connection, const mqtt::Frame& frame,
                                        Instant now);
  // These functions arrange for the connection to be resumed if they return true.
  [[nodiscard]] bool waits_for_other_qos(const Connection& connection, const mqtt::Frame& frame,
                                         std::size_t hash, Instant now);
  [[nodiscard]] bool waits_for_acks(const Connection& connection, std::uint64_t last);
  [[nodiscard]] bool waits_for_exchanges(const Connection& connection, Last& last, bool ordered,
                                         Instant now);
  [[nodiscard]] Last& last_of(Table table, std::size_t hash);
  [[nodiscard]] Last& last_exchange_of(const Connection& connection);  // On any topic.
  [[nodiscard]] bool is_a_shard_down(Instant now) const;
  [[nodiscard]] bool waits_for_unstamped(const Connection& connection, const Last& last);
  void resume(ConnectionId id);

  Needs needs_;
  std::array<std::vector<Last>, 2> tables_;  // Each is empty until it is used.
  std::uint64_t count_ = 0;
  std::uint64_t stored_ = 0;  // The values without a stamp are stored up to this count.
  std::vector<ConnectionId> without_room_;  // These wait while OrderedPublishes is full.
};

}  // namespace godwit::front
