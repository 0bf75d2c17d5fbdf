// Marks a branch that only faults or races lead to, so that a search can say what it never reached.
//
//   rare_branch<"a lane is rewound">();
//
// Only the preset `mutants` counts. In every other build the call leaves no trace in the binary.
#pragma once

#include <cstddef>

#ifdef GODWIT_MUTANTS
#include <atomic>
#include <map>
#include <string_view>
#endif

namespace godwit {

template <std::size_t kSize>
struct BranchName {
  // NOLINTNEXTLINE(google-explicit-constructor)
  constexpr BranchName(const char (&name)[kSize]) {
    for (std::size_t at = 0; at < kSize; ++at) {
      text[at] = name[at];
    }
  }
  char text[kSize]{};
};

#ifdef GODWIT_MUTANTS
// Says how often each branch of the program was taken. All names are listed before main() runs.
inline std::map<std::string_view, std::atomic<std::size_t>>& rare_branches() {
  static std::map<std::string_view, std::atomic<std::size_t>> all;
  return all;
}

template <BranchName kName>
inline std::atomic<std::size_t>* const kTimesTaken = &rare_branches()[kName.text];

template <BranchName kName>
void rare_branch() {
  kTimesTaken<kName>->fetch_add(1, std::memory_order_relaxed);
}
#else
template <BranchName kName>
constexpr void rare_branch() {}
#endif

}  // namespace godwit
