// Encodes and decodes Base64 with padding (RFC 4648, section 4), for texts that carry bytes.
//
// The functions are pure, and any thread may call them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"

namespace godwit {

[[nodiscard]] std::string to_base64(ByteView bytes);

// Decodes strictly, so each byte sequence has exactly one text. Returns nothing for characters
// outside the alphabet, white space, missing padding, or non-zero bits after the last byte.
[[nodiscard]] std::optional<Bytes> from_base64(std::string_view text);

}  // namespace godwit
