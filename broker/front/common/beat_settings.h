// These settings say when the publishes of seldom senders wait for company (shards/beat.h).
#pragma once

#include <cstdint>

#include "base/time.h"

namespace godwit::front {

enum class BeatMode : std::uint8_t { kAuto, kFixed, kOff };

struct BeatSettings {
  BeatMode mode = BeatMode::kOff;
  Duration length = std::chrono::milliseconds(10);
  // Added to the node's clock, this gives Unix time. Only the cost depends on its being right.
  Duration offset{};
};

}  // namespace godwit::front
