// These helpers make messages for the tests of queues and windows.
#pragma once

#include <string>
#include <string_view>

#include "broker/mqtt/message.h"

namespace godwit::session::testing {

inline mqtt::MessageRef message(std::string_view payload) {
  mqtt::Publish publish;
  publish.topic = mqtt::TopicName::from_checked("t");
  publish.payload = as_bytes(payload);
  return mqtt::MessageRef::make(publish, Instant{});
}

// Returns a message that costs a queue exactly `size_bytes`, at least the cost of an empty message.
inline mqtt::MessageRef message_of_size(std::size_t size_bytes) {
  const std::size_t empty = message("")->size_bytes();
  return message(std::string(size_bytes - empty, 'x'));
}

}  // namespace godwit::session::testing
