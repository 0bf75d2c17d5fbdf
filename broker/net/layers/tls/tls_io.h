// Connects OpenSSL to our spans: OpenSSL reads a call's input and appends to a call's output
// directly, without a buffer in between. This header is private to the room's .cc files.
#pragma once

#include <openssl/bio.h>

#include <span>

#include "base/bytes.h"

namespace godwit::net {

// The fields are set for the duration of a call.
struct TlsIo {
  std::span<std::byte> source;
  Bytes* sink = nullptr;
};

// The caller owns the result, which must outlive the BIOs made from it.
[[nodiscard]] BIO_METHOD* make_tls_io_method();

}  // namespace godwit::net
