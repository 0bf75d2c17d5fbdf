// Decides what the remote broker's reason codes mean for a message and for the connection. The code
// is pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "broker/client/events.h"
#include "broker/connector/port.h"

namespace godwit::bridge {

// This is how a connection has ended.
struct End {
  enum class Kind : std::uint8_t {
    kDone,  // The port has ended the attempt.
    kFault,
    kOtherVersion,  // The CONNACK refuses the protocol version.
    kNoConnack,     // The remote broker has closed, or has sent something else.
    kInquiry,       // The search for a bad message needs another connection.
  };
  Kind kind = Kind::kDone;
  outbound::Fault fault = {};

  [[nodiscard]] bool doubts_version() const {
    return kind == Kind::kOtherVersion || kind == Kind::kNoConnack;
  }
};

enum class Cause : std::uint8_t {
  kMessage,   // The remote broker will never take the message.
  kSettings,  // A person has to change something here or there.
  kOutage,    // It passes by itself.
  kUnknown,
};

[[nodiscard]] Cause cause_of(mqtt::ReasonCode reason);
[[nodiscard]] Cause cause_of(const client::Ending& ending);

// `deed` follows "the remote broker", and `detail` is that broker's own text.
[[nodiscard]] outbound::Fault fault_of(std::string_view deed, mqtt::ReasonCode reason,
                                       std::string_view detail = {});
// `loss` is the error of the socket or of a layer.
[[nodiscard]] outbound::Fault fault_of(const client::Ending& ending, std::string_view loss);

}  // namespace godwit::bridge
