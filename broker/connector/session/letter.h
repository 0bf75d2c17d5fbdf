// Turns a message that a connector cannot carry into a dead letter. The code is pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/mqtt/codec/packet.h"

namespace godwit::connector {

// Returns the text with a question mark for each byte that MQTT allows in no text.
[[nodiscard]] std::string valid_start_of(std::string_view text, std::size_t bytes_max = SIZE_MAX);
// Returns one line of valid UTF-8 with at most 500 bytes, whatever a target has sent.
[[nodiscard]] std::string presentable(std::string_view text);

class Letter {
 public:
  struct Cause {
    std::string_view reason;  // It becomes a level of the topic.
    std::string_view error;
    std::string_view client_id;
    std::uint64_t milliseconds_since_1970 = 0;
  };
  // `topic` is a valid topic name, except that it may be empty or too long.
  Letter(std::string_view topic, mqtt::PropertiesView properties, const Cause& cause);

  [[nodiscard]] mqtt::Publish with(ByteView payload) const;

 private:
  std::string topic_;
  Bytes properties_;
};

}  // namespace godwit::connector
