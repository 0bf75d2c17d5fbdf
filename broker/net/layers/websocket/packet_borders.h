// Finds the packet boundaries in outgoing bytes, however these are split into chunks (MQTT 5.0,
// section 2.1).
//
// Owner and thread: those of the layer that uses it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/bytes.h"

namespace godwit::net {

class PacketBorders {
 public:
  // Takes the next bytes of the stream and returns how many of them, at least one, belong to the
  // current packet or to the packet that begins with them.
  std::size_t pass(ByteView bytes);
  // Returns true if the last packet is complete.
  [[nodiscard]] bool at_border() const { return at_ == At::kType; }

 private:
  enum class At : std::uint8_t { kType, kLength, kBody };

  void pass_length(std::uint32_t byte);

  std::uint32_t left_ = 0;  // Remaining bytes of the body, once its length is known.
  std::uint8_t shift_ = 0;  // Bit position of the next byte of the length.
  At at_ = At::kType;
};

}  // namespace godwit::net
