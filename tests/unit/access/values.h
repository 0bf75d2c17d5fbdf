// Several tests of the room use these values.
#pragma once

#include <string_view>
#include "base/bytes.h"
#include "broker/access/crypto/sha256.h"

namespace godwit::access {

inline const crypto::OpensslSha256 kSha256;

inline Bytes bytes(std::string_view text) {
  const ByteView view = as_bytes(text);
  return {view.begin(), view.end()};
}

}  // namespace godwit::access
