// The topics and payloads that the clients publish. A receiver can recognise from a payload
// everything that the broker could have mixed up.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tests/bench/load/wire.h"
#include "tests/checker/event.h"

namespace godwit::checker {

// Returns a text such as "check/live/7", or "check/live/+" for a filter for every number.
[[nodiscard]] std::string text_of(const Topic& topic);
// Returns nothing if the topic is not one of the checker's.
[[nodiscard]] std::optional<Topic> topic_of(std::string_view text);

// The beginning of a payload. The same stamp always makes the same payload, so that a publish can
// be resent without storing it.
struct Stamp {
  std::uint32_t magic = kMagic;
  std::uint32_t run = 0;  // Messages of other runs are foreign.
  std::uint64_t sent_ns = 0;
  std::uint32_t sequence = 0;
  std::uint32_t value = 0;
  std::uint16_t publisher = 0;
  Topic topic;
  std::uint8_t qos = 0;
  bool retain = false;
  bool fence = false;
  std::uint8_t reserved[7] = {};

  static constexpr std::uint32_t kMagic = 0x676F6477;
};
static_assert(sizeof(Stamp) == 40, "a stamp is sent as it lies in memory");

// Returns the payload's size, from about fifty bytes to a few thousand.
[[nodiscard]] std::uint32_t payload_bytes(const Stamp& stamp);
// Writes payload_bytes(stamp): the stamp, a filler and the checksum of both.
void write_payload(std::uint8_t* to, const Stamp& stamp);

struct Reading {
  std::optional<Damage> damage;
  Stamp stamp;  // Also set for a damaged payload, as far as it can be read.
};
// `topic` is the topic on which the payload arrived.
[[nodiscard]] Reading read_payload(bench::Bytes payload, std::string_view topic, std::uint32_t run);

}  // namespace godwit::checker
