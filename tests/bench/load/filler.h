// The filler is the payload after the stamp, and is unique to one message. It reveals a body that
// was cut, mixed up with another or damaged on a disk, and it cannot be compressed.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

#include "tests/bench/load/wire.h"

namespace godwit::bench {

// Generates eight bytes at a time from a sequence that the message seeds (SplitMix64).
class Filler {
 public:
  Filler(std::uint32_t publisher, std::uint32_t sequence)
      : state_(std::uint64_t{publisher} << 32 | sequence) {}

  void write(std::span<std::uint8_t> bytes) {
    while (!bytes.empty()) {
      const std::uint64_t word = next();
      const std::size_t size = std::min(bytes.size(), sizeof word);
      std::memcpy(bytes.data(), &word, size);
      bytes = bytes.subspan(size);
    }
  }

  [[nodiscard]] bool matches(Bytes bytes) {
    while (!bytes.empty()) {
      const std::uint64_t word = next();
      const std::size_t size = std::min(bytes.size(), sizeof word);
      if (std::memcmp(bytes.data(), &word, size) != 0) {
        return false;
      }
      bytes = bytes.subspan(size);
    }
    return true;
  }

 private:
  std::uint64_t next() {
    std::uint64_t mixed = state_ += 0x9E3779B97F4A7C15;
    mixed = (mixed ^ mixed >> 30) * 0xBF58476D1CE4E5B9;
    mixed = (mixed ^ mixed >> 27) * 0x94D049BB133111EB;
    return mixed ^ mixed >> 31;
  }

  std::uint64_t state_;
};

}  // namespace godwit::bench
