// CRC-32C (Castagnoli; RFC 3720, appendix B.4) is the checksum of stored data. It detects
// accidental damage, not deliberate changes.
//
// Thread: any.
#pragma once

#include <cstdint>

#include "base/bytes.h"

namespace godwit {

// `before` is the checksum of the data before `bytes`, so a checksum can be computed in pieces.
[[nodiscard]] std::uint32_t crc32c(ByteView bytes, std::uint32_t before = 0);

// Computes the same checksum with a table, for processors without a CRC instruction.
[[nodiscard]] std::uint32_t crc32c_by_table(ByteView bytes, std::uint32_t before = 0);

}  // namespace godwit
