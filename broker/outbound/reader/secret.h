// Decides what the bytes of a secret's file mean. Editors and shells add byte order marks and line
// ends, or write UTF-16, but a key may also be any bytes. No text quotes the secret. The code is
// pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/outbound/credentials.h"

namespace godwit::reader {

struct Secret {
  std::vector<std::string> readings;
  std::string doubt = {};  // It continues a sentence that begins with the file's name.
};

// A password or token is the file's one line of text. If it has none, its bytes count.
[[nodiscard]] Result<Secret> password_in(std::string_view bytes, outbound::SecretForm form);
// The other side may read the same file byte for byte, so the bytes always count as a key.
[[nodiscard]] Result<Secret> signing_key_in(std::string_view bytes, bool verifies);

}  // namespace godwit::reader
