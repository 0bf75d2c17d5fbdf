// A Publisher sends messages to the broker, and keeps each of QoS 1 until the broker has accepted
// it. After a refusal it pauses, and then tries the first refused message alone.
//
// The session owns one for incoming messages and one for dead letters. The class is pure.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <unordered_map>

#include "broker/client/client.h"
#include "broker/mqtt/message.h"

namespace godwit::connector {

class Publisher {
 public:
  static constexpr Duration kPause = std::chrono::milliseconds(500);

  // Returns the number of the message, counted from 1.
  std::uint64_t add(const mqtt::Publish& publish, Instant now);
  void send(client::Client& client, Instant now);
  // Ignores the ids of other publishers.
  void answered(mqtt::PacketId id, mqtt::ReasonCode reason, Instant now);
  // Forgets the waiting messages, which count as accepted.
  void abandon();

  // The broker has accepted all messages up to this number.
  [[nodiscard]] std::uint64_t accepted() const { return accepted_; }
  [[nodiscard]] std::size_t size() const { return waiting_.size(); }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] Instant next_due() const { return retry_at_; }
  // Says why the broker refuses the first message. It is empty while messages flow.
  [[nodiscard]] const std::string& obstacle() const { return obstacle_; }

 private:
  void refused(std::string_view why, Instant now);
  void finish(std::uint64_t number);

  std::deque<mqtt::MessageRef> waiting_;  // An accepted message behind a refused one is null.
  std::unordered_map<std::uint16_t, std::uint64_t> in_flight_;  // It maps ids to numbers.
  std::uint64_t accepted_ = 0;
  std::uint64_t sent_ = 0;
  std::size_t bytes_ = 0;
  Instant retry_at_ = kNever;
  std::string obstacle_;
};

}  // namespace godwit::connector
