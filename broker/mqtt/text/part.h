// A queue in parts lies in several shards (docs/internals/parts.md). Pure; thread: any.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/encoding/siphash.h"

namespace godwit::mqtt {

inline constexpr std::uint8_t kPartsMax = 64;

// Stored queues rely on this function, so its results never change.
[[nodiscard]] inline std::uint8_t part_of_topic(std::string_view topic, std::uint8_t count) {
  return static_cast<std::uint8_t>(siphash({}, as_bytes(topic)) % count);
}

struct Part {
  std::uint8_t index = 0;
  std::uint8_t count = 1;

  [[nodiscard]] constexpr bool is_whole() const { return count == 1; }
  [[nodiscard]] bool takes(std::string_view topic) const {
    return is_whole() || part_of_topic(topic, count) == index;
  }
  // Returns what each part gets of a limit.
  template <class Number>
  [[nodiscard]] constexpr Number share_of(Number limit) const {
    return static_cast<Number>(limit / count + (limit % count == 0 ? 0 : 1));
  }

  // The number has 12 bits, and is 0 for a queue that is whole.
  [[nodiscard]] constexpr std::uint32_t number() const { return (count - 1U) * kPartsMax + index; }
  [[nodiscard]] static constexpr Part from_number(std::uint64_t number) {
    return {static_cast<std::uint8_t>(number % kPartsMax),
            static_cast<std::uint8_t>(number / kPartsMax % kPartsMax + 1)};
  }
  friend bool operator==(const Part&, const Part&) = default;
};

}  // namespace godwit::mqtt
