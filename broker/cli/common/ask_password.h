// Reads passwords from a terminal or a pipe. They are wiped from memory after use.
#pragma once

#include "base/result.h"
#include "broker/access/secret_bytes.h"

namespace godwit::cli {

// Returns the first line of `descriptor` as UTF-8 (system/text_decode.h), without the line end.
[[nodiscard]] Result<access::SecretBytes> read_password_line(int descriptor);

// Asks twice on the terminal, without echo. Fails if the two answers differ.
[[nodiscard]] Result<access::SecretBytes> ask_password_twice();

}  // namespace godwit::cli
