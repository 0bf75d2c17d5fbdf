// Inbound publishes the remote broker's messages here, and acknowledges each once it is safe. It
// belongs to one connection, and has no socket.
//
// The PUBACKs for the other direction come over the same connection. So it is still read while the
// port has no room, and messages are parked up to a bound.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "broker/client/client.h"
#include "broker/connector/kinds/mqtt/via.h"
#include "broker/connector/port.h"

namespace godwit::bridge {

enum class Admission : std::uint8_t {
  kWanted,
  kChanged,   // The remote broker has changed the topic, so the message is a dead letter.
  kUnwanted,  // It is only acknowledged.
};

class Inbound {
 public:
  Inbound(const connector::Definition& definition, connector::Port& port)
      : definition_(definition), port_(port) {}

  void begin(Via via) { via_ = std::move(via); }
  void take(const mqtt::Publish& message, Admission admission);
  void advance(client::Client& client, Instant now);

  // While this is true, the connection must not be read.
  [[nodiscard]] bool is_full() const {
    return parked_.size() >= kParkedMax || parked_bytes_ >= kParkedBytesMax;
  }
  // While this is true, the connection must not be written. A session that another program began
  // may hold messages of QoS 2, whose PUBREC is in the output before they are safe.
  [[nodiscard]] bool holds_output() const { return unsafe_qos2_ > 0; }
  [[nodiscard]] bool owes_answers() const { return !owed_.empty(); }

 private:
  static constexpr std::size_t kParkedMax = 10'000;
  static constexpr std::size_t kParkedBytesMax = std::size_t{4} << 20U;

  struct Owed {
    mqtt::PacketId id;
    mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
    std::uint64_t number = 0;  // The port gives it; a discarded message has 0.
    bool is_changed = false;
  };
  struct Parked {
    Owed answer;
    std::string topic = {};  // It is empty for a discarded message.
    std::string payload = {};
    std::string properties = {};
    std::optional<std::uint32_t> expiry_seconds = {};
    bool retain = false;

    [[nodiscard]] std::size_t bytes() const {
      return topic.size() + payload.size() + properties.size();
    }
  };

  [[nodiscard]] bool has_room() const {
    return port_.has_room() && owed_.size() < client::kInFlightCeiling;
  }
  void pass(connector::Incoming message, Owed answer);

  const connector::Definition& definition_;
  connector::Port& port_;
  Via via_;
  std::deque<Parked> parked_;
  std::deque<Owed> owed_;
  std::size_t parked_bytes_ = 0;
  std::size_t unsafe_qos2_ = 0;
  bool has_seen_ring_ = false;
};

}  // namespace godwit::bridge
