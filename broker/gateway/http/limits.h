// These are the limits of the HTTP door. docs/http.md says what a client sees at each.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "broker/gateway/local/context.h"

namespace godwit::door {

struct Limits : gateway::Limits {
  static constexpr std::size_t kHeadBytes = std::size_t{16} << 10U;
  // A request of this size passes a full budget. Only a message may have a longer body.
  static constexpr std::size_t kShortBytes = 1'024;
  static constexpr std::size_t kFilters = 64;
  static constexpr std::size_t kQueueNameBytes = 64;
  static constexpr std::uint16_t kBatchMessages = 256;
  static constexpr std::size_t kBatchBytes = std::size_t{1} << 20U;  // A batch ends beyond it.
  static constexpr std::uint32_t kWaitSeconds = 300;
  // A socket with more unsent output gets no further events and answers.
  static constexpr std::size_t kUnsentBytes = std::size_t{64} << 10U;
  // The session of an Idempotency-Key lives this long after its last use. In each such time, a node
  // takes as many requests with a key as fit into its budget at kKeyBytes each.
  static constexpr std::chrono::seconds kKeyTime = std::chrono::minutes(10);
  static constexpr std::size_t kKeyBytes = 2'048;

  static constexpr Duration kHead = std::chrono::seconds(10);  // It counts from the first byte.
  // A body must bring kBodyStepBytes, or its end, in each kBodyStep.
  static constexpr Duration kBodyStep = std::chrono::seconds(10);
  static constexpr std::size_t kBodyStepBytes = 1'024;
  static constexpr Duration kAnswer = std::chrono::seconds(10);
  // Load balancers reuse a connection for up to 60 s, and must not find it closed.
  static constexpr Duration kIdleSocket = std::chrono::seconds(75);
  static constexpr Duration kUnread = std::chrono::seconds(30);
  static constexpr Duration kHeartbeat = std::chrono::seconds(15);
};

}  // namespace godwit::door
