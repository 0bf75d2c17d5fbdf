// Outbound sends the queue's messages, and settles each by the remote broker's PUBACK. It belongs
// to one connection, and has no socket.
//
// Some brokers refuse a message by ending the connection, which an outage does too. So each
// connection begins with one message in flight, and the port hears of one that was alone at its
// end.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "broker/client/client.h"
#include "broker/connector/kinds/mqtt/reasons.h"
#include "broker/connector/kinds/mqtt/via.h"
#include "broker/connector/port.h"

namespace godwit::bridge {

class Outbound {
 public:
  Outbound(const connector::Definition& definition, connector::Port& port)
      : definition_(definition), port_(port) {}

  void begin(Via via, mqtt::ProtocolVersion version, const client::ServerOffer& offer);
  // Returns true if it has stopped only because the client's output is full.
  [[nodiscard]] bool send(client::Client& client, Instant now);
  // After an end no further answer may be passed in, so that the next connection keeps the order.
  [[nodiscard]] std::optional<End> answered(mqtt::PacketId id, mqtt::ReasonCode code, Instant now);
  // Returns true if the attempt goes on with a new connection.
  [[nodiscard]] bool ended(Cause cause, const outbound::Fault& fault);

  [[nodiscard]] Instant deadline() const;
  [[nodiscard]] std::size_t in_flight() const { return flights_.size(); }

 private:
  static constexpr std::uint16_t kEndsMax = 3;
  static constexpr std::size_t kBatchBytes = std::size_t{256} << 10U;

  struct Flight {
    mqtt::PacketId id;
    const connector::Outgoing* message = nullptr;
  };

  void publish(const connector::Outgoing& message, client::Client& client, Instant now);
  [[nodiscard]] bool keeps_retain(const client::ServerOffer& offer);
  [[nodiscard]] std::optional<End> refused(const connector::Outgoing& message,
                                           mqtt::ReasonCode code);

  const connector::Definition& definition_;
  connector::Port& port_;
  bool has_seen_ring_ = false;
  bool has_dropped_retain_ = false;
  Via via_;
  mqtt::ProtocolVersion version_ = mqtt::ProtocolVersion::k5_0;
  std::deque<Flight> flights_;
  std::size_t window_ = 1;  // It grows by one with each PUBACK.
  std::size_t window_max_ = 1;
  std::size_t packet_bytes_max_ = 0;
  Instant waits_since_ = kNever;  // The wait is for the oldest flight.
};

}  // namespace godwit::bridge
