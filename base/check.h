// CHECK states a condition about our own code that must hold. It is active in every build. A failed
// CHECK ends the process, because a broker that continues in a wrong state acknowledges messages
// that it has not stored. Input from a peer never reaches a CHECK: bad input gives a Result.
//
// DCHECK is a CHECK for code that runs per message. It is off where NDEBUG is defined.
#pragma once

#include <string_view>

namespace godwit {

// Prints file, line and condition to standard error and aborts.
[[noreturn]] void check_failed(std::string_view condition, std::string_view file, int line);

}  // namespace godwit

#define CHECK(condition)                               \
  (static_cast<bool>(condition) ? static_cast<void>(0) \
                                : ::godwit::check_failed(#condition, __FILE__, __LINE__))

#ifdef NDEBUG
#define DCHECK(condition) static_cast<void>(sizeof(static_cast<bool>(condition)))
#else
#define DCHECK(condition) CHECK(condition)
#endif
