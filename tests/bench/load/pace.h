// The modes of the load generator share these waits and bounds.
#pragma once

#include <cstddef>
#include <cstdint>

namespace godwit::bench {

inline constexpr std::uint64_t kTurnNs = 20'000'000;

// A closed loop sleeps this long when it waits for deliveries. They wake it, so this only bounds
// how late the end of an interval is noticed.
inline constexpr std::uint64_t kIdleWaitNs = 20'000'000;

// After all messages have come, the generator listens this long for unexpected ones.
inline constexpr std::uint64_t kQuietNs = 50'000'000;

// One turn gathers at most this much for one connection. A publisher reaches it only where no
// delivery holds it back, as with topics that nobody subscribed to.
inline constexpr std::size_t kGatheredBytesMax = std::size_t{256} * 1024;

inline std::uint64_t to_ns(double seconds) { return static_cast<std::uint64_t>(seconds * 1e9); }

}  // namespace godwit::bench
