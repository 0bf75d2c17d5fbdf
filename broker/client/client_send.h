// Appends a packet to the client's output. Private to the room.
#pragma once

#include "broker/client/client.h"
#include "broker/mqtt/codec/encoder.h"

namespace godwit::client {

template <class Packet>
void Client::send(const Packet& packet, Instant now) {
  const std::size_t before = output_.size();
  mqtt::encode(packet, version_, output_);
  show_sent(before);
  if (auto* online = std::get_if<Online>(&state_)) {
    online->last_packet = now;
  }
}

}  // namespace godwit::client
