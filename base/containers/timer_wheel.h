// TimerWheel is a hierarchical timer wheel, one per thread. A timer is an entry of 16 bytes and
// needs no object of its own.
//
// The class is pure: the caller passes in the time. Entries are never cancelled. When an entry
// fires, its owner checks whether it is still needed, and arms it again if the deadline has moved
// (a keep-alive deadline moves with every packet, and changing a number is cheaper than moving an
// entry). So each owner keeps at most one entry of each kind in the wheel.
//
// G. Varghese, T. Lauck: "Hashed and hierarchical timing wheels" (1987).
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "base/time.h"

namespace godwit {

// The wheel returns this token when the timer fires. The owner defines its meaning.
struct TimerToken {
  std::uint32_t index;
  std::uint32_t generation;
};

class TimerWheel {
 public:
  // Deadlines are rounded up to whole ticks: a timer never fires early.
  static constexpr Duration kTick = std::chrono::milliseconds(50);

  explicit TimerWheel(Instant start) : start_(start) {}

  // Deadlines further away than the wheel's span (about 29 days) fire at its end; the owner sees
  // that it is too early and arms again.
  void arm(Instant deadline, TimerToken token);

  // Appends all tokens whose deadline is not after `now` to `fired`, in order of their ticks.
  void advance(Instant now, std::vector<TimerToken>& fired);

  // Returns when `advance` should next be called, or kNever if nothing is armed. The result is not
  // later than the earliest deadline rounded up to its tick, and may be earlier.
  [[nodiscard]] Instant next_deadline() const;

  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  struct Entry {
    std::uint64_t tick;
    TimerToken token;
  };
  static constexpr unsigned kSlotBits = 6;
  static constexpr std::size_t kSlots = std::size_t{1} << kSlotBits;
  static constexpr std::size_t kLevels = 4;
  struct Level {
    std::array<std::vector<Entry>, kSlots> slots;
    std::uint64_t occupied = 0;  // A bit for each slot that is not empty.
  };

  void place(Entry entry);
  void cascade(std::size_t level);
  void fire(std::vector<TimerToken>& fired);
  // Returns the next tick in which an entry fires or moves to a finer level; UINT64_MAX if none.
  [[nodiscard]] std::uint64_t next_tick() const;

  Instant start_;
  std::uint64_t tick_ = 0;  // The last tick that was handled.
  std::size_t size_ = 0;
  std::array<Level, kLevels> levels_;
};

}  // namespace godwit
