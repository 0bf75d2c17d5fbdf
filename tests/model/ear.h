// An Ear decodes the bytes that a client receives on one connection.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "broker/mqtt/frame.h"
#include "tests/model/heard.h"

namespace godwit::model {

class Ear {
 public:
  // `topic_alias_maximum` is the value in the client's CONNECT.
  Ear(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum);

  void hear(ByteView bytes) { append(bytes_, bytes); }
  // Takes all packets since the last call. Throws std::runtime_error for a malformed packet, or for
  // a message that was never published.
  [[nodiscard]] std::vector<Heard> take();

 private:
  [[nodiscard]] Heard understand(const mqtt::Frame& frame);

  mqtt::ProtocolVersion version_;
  std::vector<std::string> aliases_;  // The broker's topic aliases, by number from 1.
  Bytes bytes_;
};

}  // namespace godwit::model
