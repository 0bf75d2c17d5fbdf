// Controls callgrind from within a benchmark; without callgrind all of this does nothing.
//
// The program is started with --instr-atstart=no --collect-atstart=no, so that only code inside a
// Counted and outside of each NotCounted is counted.
//
// Thread: the main thread.
#pragma once

#include <cstdint>
#include <string>

namespace godwit::bench {

// Returns whether callgrind is available to count.
[[nodiscard]] bool can_count();

// Counts as long as it lives, and at its end writes a profile whose trigger is "NAME OPERATIONS".
class Counted {
 public:
  Counted(const std::string& name, std::int64_t operations);
  ~Counted();
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;

 private:
  const std::string trigger_;
};

// Excludes the clients' work from the count as long as it lives. It must not be nested.
class NotCounted {
 public:
  NotCounted();
  ~NotCounted();
  NotCounted(const NotCounted&) = delete;
  NotCounted& operator=(const NotCounted&) = delete;
};

}  // namespace godwit::bench
