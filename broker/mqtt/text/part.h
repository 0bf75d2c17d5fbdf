// A queue in parts lies in several shards (docs/internals/parts.md). Pure; thread: any.
#pragma once

#include <cstdint>
#include <string>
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

// Returns the client id of a connector's part. It ends in a number that puts the parts into
// consecutive shards. `hash_of` is the hash that places a client id.
template <class Hash>
[[nodiscard]] std::string id_of_part(const std::string& first, std::uint8_t index,
                                     const Hash& hash_of) {
  // The ids must outlast a restore into more shards, so this is not the cluster's number.
  constexpr std::uint64_t kPlaces = 256;
  if (index == 0) {
    return first;
  }
  const std::uint64_t place = (hash_of(first) + index) % kPlaces;
  std::string id = first + '.' + std::to_string(index) + '.';
  for (std::size_t number = 0, stem = id.size();; ++number) {
    id.resize(stem);
    if (hash_of(id.append(std::to_string(number))) % kPlaces == place) {
      return id;
    }
  }
}

}  // namespace godwit::mqtt
