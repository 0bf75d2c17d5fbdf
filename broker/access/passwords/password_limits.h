// These limits apply to the passwords and password files that the program reads.
#pragma once

#include <cstddef>

namespace godwit::access {

inline constexpr std::size_t kPasswordFileBytesMax = std::size_t{64} << 20U;
// A client cannot send a longer password, because MQTT has two bytes for the length.
inline constexpr std::size_t kPasswordBytesMax = 65'535;
// One request of an import has at most so many users.
inline constexpr std::size_t kBatchUsersMax = 1'000;

}  // namespace godwit::access
