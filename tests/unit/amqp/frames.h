// Builds frames that no client library would send, for the tests and the fuzz target.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/encoding/big_endian.h"
#include "broker/gateway/amqp/wire/gate.h"
#include "broker/gateway/amqp/wire/value.h"

namespace godwit::amqp {

inline const std::string kNo = "\x42";
inline const std::string kYes = "\x41";
inline const std::string kNothing = "\x40";

inline std::string word(std::size_t number) {
  return {static_cast<char>(number >> 24U), static_cast<char>(number >> 16U),
          static_cast<char>(number >> 8U), static_cast<char>(number)};
}

inline std::string uint_of(std::size_t number) { return '\x70' + word(number); }

inline std::string string_of(std::string_view text, char code = '\xB1') {
  return (code + word(text.size())).append(text);
}

inline std::string described(Descriptor descriptor, std::string_view value) {
  return std::string{'\0', '\x53', static_cast<char>(descriptor)}.append(value);
}

// Counts the encoded values, and wraps them into a list or map.
inline std::string compound(std::string_view values, char code = '\xD0') {
  std::size_t count = 0;
  ByteView rest = as_bytes(values);
  for (Value value; take_value(rest, value);) {
    ++count;
  }
  return (code + word(values.size() + 4) + word(count)).append(values);
}

inline std::string frame_of(Descriptor kind, std::string_view fields, std::string_view payload = {},
                            std::uint16_t channel = 0) {
  const std::string body = described(kind, compound(fields)).append(payload);
  const unsigned type = kind >= Descriptor::kSaslInit ? 0x1'0000U : 0U;
  return word(kFrameHeadBytes + body.size()) + word(0x0200'0000U | type | channel) + body;
}

inline std::string begin_frame(std::uint16_t channel = 0) {
  return frame_of(Descriptor::kBegin, "\x40\x43\x52\xFF\x52\xFF", {}, channel);
}

// Returns all that a client without SASL sends up to its first session.
inline std::string opening() {
  return std::string(kAmqpHeader) + frame_of(Descriptor::kOpen, string_of("c")) + begin_frame();
}

inline std::string attach_frame(std::size_t handle, bool receives, std::string_view terminus,
                                char settle_mode = 2) {
  std::string fields = string_of(std::to_string(handle)) + uint_of(handle);
  fields.append(receives ? kYes : kNo)
      .append({'\x50', settle_mode})
      .append(receives ? 1 : 2, '\x40');
  fields.append(
      described(receives ? Descriptor::kSource : Descriptor::kTarget, compound(terminus)));
  return frame_of(Descriptor::kAttach, fields);
}

inline std::string transfer_frame(std::size_t handle, std::size_t id, std::string_view payload,
                                  std::string_view flags = {}) {
  return frame_of(Descriptor::kTransfer,
                  (uint_of(handle) + uint_of(id) + "\xA0\x01t\x43").append(flags), payload);
}

inline std::string flow_frame(std::size_t handle, std::size_t credit, std::size_t window,
                              bool drains = false) {
  return frame_of(Descriptor::kFlow, kNothing + uint_of(window) + "\x43\x43" + uint_of(handle) +
                                         '\x43' + uint_of(credit) + kNothing +
                                         (drains ? kYes : kNo));
}

}  // namespace godwit::amqp
