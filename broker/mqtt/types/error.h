// The error that a decoder returns for bytes that are not valid MQTT.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/result.h"
#include "broker/mqtt/types/reason_code.h"

namespace godwit::mqtt {

struct DecodeError {
  ReasonCode reason;      // Code for a 5.0 peer: 0x81 malformed, 0x82 protocol error, ...
  std::size_t offset;     // Offset of the first offending byte in the packet.
  std::string_view what;  // A literal for the log: "packet identifier is 0".
};

template <class T>
using DecodeResult = Result<T, DecodeError>;

}  // namespace godwit::mqtt
