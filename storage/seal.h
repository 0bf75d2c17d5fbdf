// A seal is a checksum of a row's key and value, appended to the value. It detects a row that is
// damaged, truncated, or found under another key. The store's own checksums cover only its blocks.
//
// The functions are pure, and any thread may call them.
#pragma once

#include <optional>

#include "base/bytes.h"

namespace godwit::storage {

inline constexpr std::size_t kSealBytes = 4;

// Appends the checksum (CRC-32C, big-endian) to `value`.
void seal(ByteView key, Bytes& value);
// Returns a view of `value` without its seal, or nothing if the value is damaged or belongs to
// another key.
[[nodiscard]] std::optional<ByteView> unseal(ByteView key, ByteView value);

}  // namespace godwit::storage
