// Takes a message that a reader of a history has got apart (broker/mqtt/text/history.h). The code
// is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "broker/mqtt/codec/packet.h"

namespace godwit::client {

// The views are those of the packet. MQTT 3.x has neither time nor position.
struct HistoryMessage {
  std::optional<mqtt::Publish> original;  // A mark has none.
  bool is_end = false;
  std::optional<std::uint64_t> time_milliseconds;
  std::string_view position;
};
[[nodiscard]] HistoryMessage read_history_message(const mqtt::Publish& packet);

// Returns the properties of a SUBSCRIBE that asks for marks.
[[nodiscard]] Bytes properties_for_marks();

}  // namespace godwit::client
