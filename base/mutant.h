// Planted bugs show whether the tests of the critical guarantees really find a fault.
//
//   if (!voted_for_other || planted(Mutant::kVotesTwice)) {
//
// A room lists its planted bugs in an enum of its own, with numbers that no other room uses. In the
// preset `mutants` exactly one of them can be switched on by number while a program runs; in every
// other build planted() is the constant false and leaves no trace in the binary.
#pragma once

#include <cstdint>

namespace godwit {

#ifdef GODWIT_MUTANTS
// Holds the number of the active planted bug; 0 means none. Thread: any, but the number changes
// only while nothing else runs. This is the only global variable in the tree, because a planted bug
// has to be reachable from any line.
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables)
inline std::uint32_t planted_mutant = 0;

inline void plant_mutant(std::uint32_t number) { planted_mutant = number; }

template <class Mutant>
[[nodiscard]] bool planted(Mutant mutant) {
  return planted_mutant == static_cast<std::uint32_t>(mutant);
}
#else
template <class Mutant>
[[nodiscard]] constexpr bool planted(Mutant /*mutant*/) {
  return false;
}
#endif

}  // namespace godwit
