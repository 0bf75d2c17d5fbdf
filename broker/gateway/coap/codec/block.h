// A Block is the value of the options Block1 and Block2 (RFC 7959 section 2.2).
#pragma once

#include <cstddef>
#include <cstdint>

namespace godwit::coap {

// All blocks of a payload have at most this many bytes together.
inline constexpr std::uint32_t kPayloadBytesMax = 65'536;

struct Block {
  static constexpr std::uint8_t kExponentMax = 6;

  std::uint32_t number = 0;
  bool has_more = false;
  std::uint8_t exponent = kExponentMax;

  [[nodiscard]] static Block from(std::uint32_t value) {
    return {value >> 4U, (value & 8U) != 0, static_cast<std::uint8_t>(value & 7U)};
  }
  [[nodiscard]] std::uint32_t value() const {
    return number << 4U | (has_more ? 8U : 0U) | exponent;
  }
  [[nodiscard]] std::size_t size() const { return std::size_t{16} << exponent; }
  [[nodiscard]] std::size_t offset() const { return number * size(); }
};

}  // namespace godwit::coap
