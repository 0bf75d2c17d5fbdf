// EventPublisher publishes the events of state/client_events.h in their order, a slice in each
// turn. They take the path of an operator's message, so they reach other threads, nodes and shards.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>

#include "base/telemetry/log.h"
#include "broker/front/packets/operator_publishes.h"
#include "broker/front/state/client_events.h"

namespace godwit::front {

class EventPublisher {
 public:
  static constexpr std::size_t kEventsPerTurnMax = 1'024;
  // Further events stay in their list while shards have not confirmed this many bytes. The value is
  // far below PendingAckLimits::waiting_bytes_max, so that events alone hold no publisher back.
  static constexpr std::size_t kUnconfirmedBytesMax = std::size_t{512} << 10U;
  // A front that stops waits this long for its events.
  static constexpr Duration kStopGrace = std::chrono::seconds(2);

  struct Needs {
    const FrontSettings& settings;
    ClientEvents& events;
    OperatorPublishes& publishes;
    PendingAcks& pending_acks;
    const LongFanouts& long_fanouts;
    const Log& log;
  };
  explicit EventPublisher(const Needs& needs) : needs_(needs) {}

  void advance(Instant now) {
    if (needs_.settings.client_events) {
      now < give_up_at_ ? publish_slice() : give_up();
    }
  }
  [[nodiscard]] Instant next_deadline() const {
    return can_publish() ? Instant::min() : give_up_at_;
  }
  // Starts the time that a stop leaves for the remaining events.
  void stop(Instant now);
  // Returns true if that time is over.
  [[nodiscard]] bool has_given_up() const { return has_given_up_; }

 private:
  [[nodiscard]] bool can_publish() const {
    return !needs_.events.empty() && unconfirmed_bytes_ < kUnconfirmedBytesMax;
  }
  void publish_slice();
  void publish(const ClientEvents::Event& event);
  void give_up();

  Needs needs_;
  std::size_t unconfirmed_bytes_ = 0;
  std::size_t unanswered_ = 0;  // This many events are published, and their fate is open.
  Instant give_up_at_ = kNever;
  bool has_given_up_ = false;
};

}  // namespace godwit::front
