// The Window holds the messages that the broker has sent to a connector, until each has reached the
// target or is a dead letter on disk. The broker bounds those of QoS 1; the window bounds QoS 0.
//
// The session owns it. The class is pure.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "broker/client/client.h"
#include "broker/connector/definition.h"
#include "broker/connector/message.h"
#include "broker/connector/session/tally.h"
#include "broker/mqtt/message.h"
#include "broker/mqtt/text/connector_terms.h"

namespace godwit::connector {

// Returns the topic with `to` in place of `from`. A topic without `from` only gains `to`.
[[nodiscard]] std::string with_prefix(std::string_view topic, std::string_view from,
                                      std::string_view to);

class Window {
 public:
  static constexpr std::size_t kQos0BytesMax = std::size_t{8} << 20U;
  static constexpr std::size_t kQos0MessagesMax = 10'000;

  enum class Fate : std::uint8_t { kOpen, kRejecting, kRejected, kDone };

  Window(const Definition& definition, Tally& tally) : definition_(definition), tally_(tally) {}

  // `name` begins the id. The place of a QoS 0 message has the sequence 0.
  void add(const mqtt::Publish& publish, std::string_view name, mqtt::QueuePlace place,
           Instant now);
  // Returns null if there is no message, or until `next_due` because of the rate.
  [[nodiscard]] const Outgoing* next(Instant now);
  [[nodiscard]] Instant next_due() const { return is_throttled_ ? allowed_at_ : kNever; }
  void tick(Instant now) { is_throttled_ = is_throttled_ && now < allowed_at_; }

  void settle(std::uint64_t ticket, Fate fate) { at(ticket).fate = fate; }
  std::uint32_t suspect(std::uint64_t ticket) { return ++at(ticket).suspicions; }
  [[nodiscard]] const mqtt::Message& original(std::uint64_t ticket) { return *at(ticket).original; }
  // Acknowledges and frees the settled messages at the front.
  void acknowledge(client::Client& client, Instant now);
  // Offers the open messages again. Those of QoS 0 are dropped, since they may have arrived.
  void rewind();

 private:
  struct Held {
    mqtt::MessageRef original;
    mqtt::PacketId packet_id;
    std::string id;
    std::string topic;  // It is empty if the topic does not change.
    Outgoing view;
    Fate fate = Fate::kOpen;
    std::uint32_t suspicions = 0;
  };

  [[nodiscard]] Held& at(std::uint64_t ticket) { return held_.at(ticket - first_); }
  [[nodiscard]] bool take_turn(Instant now);

  const Definition& definition_;
  Tally& tally_;
  std::deque<Held> held_;    // A deque does not move the texts that the views point to.
  std::uint64_t first_ = 1;  // This is the ticket of the front.
  std::uint64_t next_ = 1;
  std::uint64_t last_sequence_ = 0;
  std::size_t qos0_messages_ = 0;
  std::size_t qos0_bytes_ = 0;
  Instant allowed_at_;
  bool is_throttled_ = false;
};

}  // namespace godwit::connector
