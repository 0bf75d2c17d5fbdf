// Turns text as editors and shells save it into UTF-8 with line feeds. Every text file that users
// provide passes through here, so that no parser has to know encodings. The code is pure.
#pragma once

#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::os {

// Reads UTF-16 and UTF-32 in both byte orders, with or without a byte order mark. Everything else
// is taken as UTF-8 and is not validated. Byte order marks at the start of a line are dropped, and
// CRLF becomes LF. A lone CR ends a line only in a text whose lines do not end with LF.
// The error is a sentence without the name of the file.
[[nodiscard]] Result<std::string> decode_text(std::string_view bytes);

// Says whether the bytes begin like UTF-16 or UTF-32.
[[nodiscard]] bool is_wide_text(std::string_view bytes);

// Returns the first line of a secret. A password may be any bytes, so bytes that cannot be decoded
// are taken as they are. Blanks belong to the secret. The caller wipes the result.
[[nodiscard]] Bytes first_line_of_secret(std::string_view bytes);

}  // namespace godwit::os
