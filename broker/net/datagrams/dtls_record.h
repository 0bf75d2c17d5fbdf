// Reads and writes the few unencrypted parts of DTLS 1.2 (RFC 6347) that are needed before OpenSSL
// has a connection, or to choose the connection. Thread: any. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/bytes.h"

namespace godwit::net {

inline constexpr std::size_t kDtlsHeaderBytes = 13;

enum class DtlsContent : std::uint8_t { kChangeCipher = 20, kAlert, kHandshake, kData };

struct DtlsRecord {
  DtlsContent content;
  bool is_encrypted;
  bool has_old_version;  // A client may write 1.0 until the version is agreed.
  std::uint64_t sequence;
  ByteView whole;

  [[nodiscard]] ByteView body() const { return whole.subspan(kDtlsHeaderBytes); }
};

struct DtlsHello {
  ByteView random;
  ByteView cookie;
};

// Takes the first record from `rest`. Returns nothing if it is cut off, or if DTLS 1.2 without
// renegotiation has no such record.
[[nodiscard]] std::optional<DtlsRecord> take_dtls_record(ByteView& rest);
// Returns nothing unless the record begins a ClientHello, at least up to the end of its cookie.
[[nodiscard]] std::optional<DtlsHello> client_hello_in(const DtlsRecord& record);

// With a cookie of up to 32 bytes, the result is shorter than every ClientHello.
[[nodiscard]] Bytes hello_verify_request(const DtlsRecord& hello, ByteView cookie);
// Returns the fatal alert for a client whose Finished cannot be decrypted.
[[nodiscard]] Bytes decrypt_error_alert();

}  // namespace godwit::net
