// Provides random bytes from the kernel's generator (getrandom), for values that must be
// unpredictable.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/encoding/siphash.h"
#include "base/random.h"

namespace godwit::crypto {

// Fills `bytes`. Blocks only before the kernel's generator is ready, early at boot; getrandom
// cannot fail on a kernel that has it, so a failure ends the process. Thread: any.
void fill_random(std::span<std::byte> bytes);

// Returns a key for the keyed hashes. It is drawn once at start. Thread: any.
[[nodiscard]] HashKey make_hash_key();

// Implements the Random port. It draws a few numbers ahead, so that most calls make no system call.
// Secrets that must leave no trace after use need fill_random, which buffers nothing.
// Thread: the owner's.
class KernelRandom final : public Random {
 public:
  [[nodiscard]] std::uint64_t next_u64() override;

 private:
  static constexpr std::size_t kAhead = 32;

  std::array<std::uint64_t, kAhead> numbers_{};
  std::size_t left_ = 0;
};

}  // namespace godwit::crypto
