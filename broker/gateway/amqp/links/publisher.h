// The Publisher is the MQTT connection of the login. It publishes for all links, in the order in
// which their messages came. A message waits here while the broker's Receive Maximum is reached,
// because credit that a link already has cannot be taken back when more links attach.
#pragma once

#include <cstddef>
#include <functional>

#include "base/containers/fifo.h"
#include "broker/gateway/amqp/links/keepers.h"
#include "broker/gateway/amqp/links/uplink.h"
#include "broker/gateway/amqp/wire/message.h"

namespace godwit::amqp {

class Publisher {
 public:
  using Done = std::function<void(const Verdict&)>;

  Publisher(Context& context, Keepers& keepers);

  // Calls `done` once, perhaps at once: after the PUBACK, or at QoS 0 when the message is written.
  // A message for a queue, and those behind it, wait until that queue is kept.
  void publish(Message message, const void* owner, Done done, const KeptGroup& queue = {});
  // Drops the calls for this owner. Its messages are still published.
  void forget(const void* owner);
  void advance();

  [[nodiscard]] Uplink& uplink() { return uplink_; }
  [[nodiscard]] bool has_waiting() const { return !waiting_.empty(); }
  [[nodiscard]] bool is_full() const { return waiting_bytes_ > Limits::kWaitingBytes; }

 private:
  struct Ticket {
    const void* owner = nullptr;
    Done done;
    mqtt::PacketId id = mqtt::kNoPacketId;
  };
  struct Waiting {
    Message message;
    Ticket ticket;
    KeptGroup queue;

    [[nodiscard]] std::size_t memory_bytes() const {
      return message.memory_bytes() + queue.name.size() + queue.filter.size();
    }
  };

  bool try_publish(const Message& message, Ticket& ticket, const KeptGroup& queue);
  void published(mqtt::PacketId id, mqtt::ReasonCode code);

  Context& context_;
  Keepers& keepers_;
  Uplink uplink_;
  Fifo<Waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  Fifo<Ticket> in_flight_;
};

}  // namespace godwit::amqp
