// Random is the port for random numbers. Pure rooms draw from it and never from the machine.
#pragma once

#include <cstdint>

namespace godwit {

// Only the owner's thread uses a Random. broker/access/crypto implements it with the kernel's
// generator; tests use a seeded generator.
class Random {
 public:
  virtual ~Random() = default;
  [[nodiscard]] virtual std::uint64_t next_u64() = 0;
};

}  // namespace godwit
