// Mixes the bits of a number, for rendezvous hashing. This header is private to the room.
#pragma once

#include <cstdint>

namespace godwit::routing {

// Finalizer of splitmix64 (Steele, Lea, Flood: "Fast splittable pseudorandom number generators").
[[nodiscard]] constexpr std::uint64_t mix_hash(std::uint64_t value) {
  value = (value ^ value >> 30U) * 0xBF58476D1CE4E5B9U;
  value = (value ^ value >> 27U) * 0x94D049BB133111EBU;
  return value ^ value >> 31U;
}

}  // namespace godwit::routing
