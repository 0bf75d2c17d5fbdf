// Outbound sends the queue's messages, and settles each by the remote broker's PUBACK. It lives as
// long as the attempt, and has no socket.
//
// Some brokers refuse a message by ending the connection, which an outage does too. An inquiry
// tells the two apart. Each connection begins with one message in flight, and one that was alone
// at three ends is set aside until a later message, the witness, gets its PUBACK:
//
//   flowing ─► seeking a witness ─► judging: what ends a connection now is rejected ─► flowing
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

  // Begins a connection.
  void begin(Via via, mqtt::ProtocolVersion version, const client::ServerOffer& offer);
  // Returns true if it has stopped only because the client's output is full.
  [[nodiscard]] bool send(client::Client& client, Instant now);
  // After a fault no further answer may be passed in, so that the next attempt keeps the order.
  [[nodiscard]] std::optional<outbound::Fault> answered(mqtt::PacketId id, mqtt::ReasonCode code,
                                                        Instant now);
  // Returns true if an inquiry needs a new connection. Otherwise the attempt ends with `fault`.
  [[nodiscard]] bool ended(Cause cause, outbound::Fault& fault);

  [[nodiscard]] Instant deadline() const;
  [[nodiscard]] std::size_t in_flight() const { return flights_.size(); }
  [[nodiscard]] outbound::Fault overdue() const;

 private:
  static constexpr std::uint32_t kEndsMax = 3;
  static constexpr std::size_t kSetAsideMax = 32;
  static constexpr std::size_t kBatchBytes = std::size_t{256} << 10U;

  enum class Phase : std::uint8_t { kFlowing, kSeeking, kJudging };
  struct Flight {
    mqtt::PacketId id;
    const connector::Outgoing* message = nullptr;
  };

  [[nodiscard]] const connector::Outgoing* take();
  void publish(const connector::Outgoing& message, client::Client& client, Instant now);
  [[nodiscard]] bool keeps_retain(const client::ServerOffer& offer);

  const connector::Definition& definition_;
  connector::Port& port_;
  Phase phase_ = Phase::kFlowing;
  std::deque<const connector::Outgoing*> set_aside_;
  bool has_seen_ring_ = false;
  bool has_dropped_retain_ = false;

  // These fields belong to the connection.
  Via via_;
  mqtt::ProtocolVersion version_ = mqtt::ProtocolVersion::k5_0;
  std::deque<Flight> flights_;
  std::size_t window_ = 1;  // It grows by one with each PUBACK.
  std::size_t window_max_ = 1;
  std::size_t packet_bytes_max_ = 0;
  Instant waits_since_ = kNever;  // The wait is for the oldest flight, or for a witness.
};

}  // namespace godwit::bridge
