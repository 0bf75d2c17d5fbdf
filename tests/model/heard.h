// A packet that a client receives, reduced to the plain values that the model predicts.
#pragma once

#include <cstdint>
#include <string>

#include "broker/mqtt/types/types.h"
#include "tests/model/vocabulary.h"

namespace godwit::model {

inline constexpr std::uint32_t kNoExpiry = UINT32_MAX;

struct Heard {
  mqtt::PacketType type{};
  // The broker chooses the id when it first sends a message, so the prediction then has 0.
  std::uint16_t packet_id = 0;
  std::uint8_t reason = 0;
  bool session_present = false;
  // The following fields belong to a PUBLISH.
  mqtt::Qos qos{};
  bool retain = false;
  bool dup = false;
  TopicIndex topic = 0;
  std::uint32_t number = 0;          // The message's number; 0 means no payload.
  std::uint32_t expiry = kNoExpiry;  // Message Expiry Interval.
  std::uint32_t identifiers = 0;     // Four bits count each identifier from 1 to 7.

  friend bool operator==(const Heard&, const Heard&) = default;
};

[[nodiscard]] std::string describe(const Heard& heard);

}  // namespace godwit::model
