// LongFanouts holds publishes with so many receivers that they go out over several turns. The
// oldest advances by one slice a turn, so that the other work on the thread gets its share too.
//
// The receivers are fixed when the publish arrives, so a later subscriber sees nothing older than
// the retained message that it was given. The publisher waits meanwhile: a client's input is held
// back, and so is mail (Front::wants_mail). So nothing overtakes the publish, and the number of
// waiting publishes is bounded.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "broker/front/common/ids.h"
#include "broker/front/delivery/delivery.h"
#include "broker/front/delivery/publish_layouts.h"
#include "broker/front/fanout/receivers.h"
#include "broker/front/retained/retained.h"
#include "broker/mqtt/message.h"

namespace godwit::front {

// A FanoutTicket names the party that waits for the end of a long fan-out.
struct FanoutTicket {
  enum class For : std::uint8_t { kNobody, kClient, kMail, kShard, kOperator };
  For whom = For::kNobody;
  // With kClient, these fields identify the publish to acknowledge.
  ConnectionId connection;
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  mqtt::PacketId packet_id;
};

class LongFanouts {
 public:
  // At most this many publishes wait, from all sources together. Any further publish goes out at
  // once, however long that takes.
  static constexpr std::size_t kWaitingMax = 64;

  // `slice` is TurnLimits::fanout_receivers_max.
  LongFanouts(std::size_t slice, SessionTable& sessions, Delivery& delivery, Retained& retained,
              FrontProbe& probe)
      : slice_(slice),
        sessions_(&sessions),
        delivery_(&delivery),
        retained_(&retained),
        probe_(&probe) {}

  // Returns true if this publish has to go out over several turns. A publish with few receivers
  // waits too if an earlier publish on its topic waits: both may come from one client that has
  // reconnected.
  [[nodiscard]] bool is_long(const Receivers& receivers, mqtt::TopicName topic) const {
    return waiting_.size() < waiting_max_ &&
           (receivers.size() > slice_ || (!waiting_.empty() && waits_for(topic)));
  }
  // Queues a publish and takes the contents of `receivers`.
  void add(Receivers& receivers, mqtt::MessageRef message, const FanoutTicket& ticket);
  // Delivers the next slice of the oldest publish, and returns its ticket once it is done.
  [[nodiscard]] std::optional<FanoutTicket> advance(Instant now);
  [[nodiscard]] bool has_work() const { return !waiting_.empty(); }
  // Publishes are numbered from 1, and they finish in the order in which they were added.
  [[nodiscard]] std::uint64_t last_added() const { return done_ + waiting_.size(); }
  [[nodiscard]] std::uint64_t last_done() const { return done_; }

  // Delivers to one receiver of a long or short fan-out. The receiver's session may have gone.
  void deliver(const Receiver& receiver, PublishLayouts& layouts);
  // Counts a drop for each receiver that is left, unless it gets the message from its shard.
  void drop_expired(Receivers& receivers, const mqtt::Publish& publish);
  // Returns the number of calls of `deliver`, plus the equivalent work that `charge` has added.
  [[nodiscard]] std::uint64_t deliveries() const { return deliveries_; }
  void charge(std::size_t deliveries) { deliveries_ += deliveries; }
  // Makes all later publishes go out at once.
  void stop() { waiting_max_ = 0; }
  // Handles a policy change: waiting publishes are authorized again, even for receivers that were
  // allowed all topics.
  void authorize_again();

 private:
  [[nodiscard]] bool waits_for(mqtt::TopicName topic) const;
  [[nodiscard]] FanoutTicket end_oldest();

  struct Waiting {
    Receivers receivers;
    mqtt::MessageRef message;
    FanoutTicket ticket;
    bool all_asked_again = false;

    [[nodiscard]] std::int64_t bytes() const {
      return static_cast<std::int64_t>(receivers.bytes() + message->size_bytes());
    }
  };

  std::size_t slice_;
  std::size_t waiting_max_ = kWaitingMax;
  std::uint64_t deliveries_ = 0;
  std::uint64_t done_ = 0;
  SessionTable* sessions_;
  Delivery* delivery_;
  Retained* retained_;
  FrontProbe* probe_;
  std::deque<Waiting> waiting_;
  PublishLayouts layouts_;
};

}  // namespace godwit::front
