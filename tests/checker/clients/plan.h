// The plan lists the clients of a run, with their publishes, subscriptions and behaviour. The seed
// alone decides it.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/checker/event.h"

namespace godwit::checker {

// A subscription; it is shared if `group` is not 0.
struct Wish {
  Topic filter;
  std::uint8_t qos = 0;
  std::uint16_t group = 0;
};

// A topic and QoS that a client publishes to. A kKept topic has only one publisher.
struct Outlet {
  Topic topic;
  std::uint8_t qos = 0;
};

struct Persona {
  static constexpr std::uint16_t kLong = 3600;

  std::uint32_t protocol = 5;
  // The session expiry interval (unlimited with 3.1.1); 0 means a clean session.
  std::uint16_t kept_seconds = kLong;
  bool has_will = false;
  std::uint8_t will_delay_seconds = 0;
  std::uint16_t receive_maximum = 0;  // 0 means that the property is not sent.
  // Average time between moves, with or without DISCONNECT; 0 means that it moves only if it must.
  std::uint32_t restless_ms = 0;
  std::uint32_t away_ms = 400;
  std::uint32_t pause_ms = 0;  // Time between publishes; 0 means the common pause.
  // Delay of its acknowledgements, so that it always has messages that may be resent.
  std::uint32_t lazy_ms = 0;
  // The client ends its one subscription now and then, and subscribes again.
  bool is_fickle = false;
  // Two devices use its client id during Unrest::kDisputes.
  bool is_disputed = false;
  // The client subscribes to one retained topic after the other, each time with a new session.
  bool reads_kept = false;
  // The client has to find a message at every topic of kKept, kPassing and kCommon at the end.
  bool reads_all = false;
  std::vector<Wish> wishes;
  std::vector<Outlet> outlets;
};

struct Plan {
  std::vector<Persona> clients;
  std::uint16_t kept_topics = 0;
  std::uint16_t passing_topics = 0;
  std::uint16_t common_topics = 0;
};

// With few readers, most messages have one reader, and no reader is slow. A small machine then
// reaches a higher rate, and no queue grows for as long as the run lasts.
enum class Readers : std::uint8_t { kMany, kFew };

[[nodiscard]] Plan make_plan(std::uint64_t seed, Readers readers);

}  // namespace godwit::checker
