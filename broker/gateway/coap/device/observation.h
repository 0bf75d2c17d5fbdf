// A device tells its observations what has become of their notifications.
#pragma once

#include <cstdint>

#include "broker/gateway/coap/codec/message.h"
#include "broker/gateway/coap/codec/problem.h"

namespace godwit::coap {

// This hash of a topic and a client's name tells the observations and transfers of a device apart.
enum class Resource : std::uint64_t {};

class Observation {
 public:
  virtual ~Observation() = default;

  // Reports that the device has the whole message.
  virtual void acknowledged() = 0;
  // Both functions call Device::remove, and keep the session. Only `end` tells the device.
  virtual void leave() = 0;
  virtual void end(const Problem& problem) = 0;

  Resource resource = {};
  Token token;
};

}  // namespace godwit::coap
