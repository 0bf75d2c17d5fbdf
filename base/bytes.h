// Defines borrowed and owned byte sequences, and the conversions between bytes and text.
//
// Thread: any. Nothing here allocates except `Bytes` itself.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

namespace godwit {

// A ByteView borrows its bytes. The code that hands it out says how long it is valid.
using ByteView = std::span<const std::byte>;

// Bytes owns its memory. Use it for data that is stored or mailed, never for data that only passes
// through.
using Bytes = std::vector<std::byte>;

inline ByteView as_bytes(std::string_view text) {
  return {reinterpret_cast<const std::byte*>(text.data()), text.size()};
}

inline std::string_view as_text(ByteView bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

// When `insert` has to grow a vector, libstdc++ 16 copies its old bytes one by one.
inline void append(Bytes& to, ByteView bytes) { to.append_range(bytes); }

}  // namespace godwit
