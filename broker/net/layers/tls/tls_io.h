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

// The result lives as long as the process.
[[nodiscard]] const BIO_METHOD* tls_io_method();

}  // namespace godwit::net
