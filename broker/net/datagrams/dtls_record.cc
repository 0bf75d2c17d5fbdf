#include "broker/net/datagrams/dtls_record.h"

#include "base/encoding/big_endian.h"

namespace godwit::net {
namespace {

constexpr std::uint64_t kDtls10 = 0xFEFF;
constexpr std::uint64_t kDtls12 = 0xFEFD;

Bytes plain_record_head(DtlsContent content, std::uint64_t version, std::uint64_t sequence,
                        std::size_t size) {
  Bytes record;
  record.reserve(kDtlsHeaderBytes + size);
  put_big_endian(record, static_cast<std::uint64_t>(content), 1);
  put_big_endian(record, version, 2);
  put_big_endian(record, sequence, 8);  // The first two bytes are the epoch, 0.
  put_big_endian(record, size, 2);
  return record;
}

}  // namespace

std::optional<DtlsRecord> take_dtls_record(ByteView& rest) {
  BigEndianReader reader(rest);
  const auto content = static_cast<DtlsContent>(reader.number(1));
  const std::uint64_t version = reader.number(2);
  const std::uint64_t epoch = reader.number(2);
  const std::uint64_t sequence = reader.number(6);
  const ByteView body = reader.run(reader.number(2));
  const bool is_known = content >= DtlsContent::kChangeCipher && content <= DtlsContent::kData;
  const bool is_plain =
      epoch == 0 && content != DtlsContent::kData && (version == kDtls10 || version == kDtls12);
  const bool is_encrypted = epoch == 1 && version == kDtls12;
  if (body.empty() || !is_known || !(is_plain || is_encrypted)) {
    return std::nullopt;
  }
  const DtlsRecord record{content, is_encrypted, version == kDtls10, sequence,
                          rest.first(reader.offset())};
  rest = rest.subspan(reader.offset());
  return record;
}

std::optional<DtlsHello> client_hello_in(const DtlsRecord& record) {
  constexpr std::uint64_t kClientHello = 1;
  BigEndianReader message(record.body());
  if (record.is_encrypted || record.content != DtlsContent::kHandshake ||
      message.number(1) != kClientHello) {
    return std::nullopt;
  }
  static_cast<void>(message.run(5));  // These are the length and the number of the message.
  const std::uint64_t offset = message.number(3);
  BigEndianReader fragment(message.run(message.number(3)));
  static_cast<void>(fragment.run(2));  // OpenSSL judges the version.
  const ByteView random = fragment.run(32);
  static_cast<void>(fragment.run(fragment.number(1)));  // OpenSSL looks up the session id.
  const ByteView cookie = fragment.run(fragment.number(1));
  if (offset != 0 || !fragment.ok()) {
    return std::nullopt;
  }
  return DtlsHello{random, cookie};
}

// RFC 6347, section 4.2.1: the answer has the version 1.0 and the record number of the ClientHello.
Bytes hello_verify_request(const DtlsRecord& hello, ByteView cookie) {
  constexpr std::uint64_t kHelloVerifyRequest = 3;
  const std::size_t size = 3 + cookie.size();
  Bytes record = plain_record_head(DtlsContent::kHandshake, kDtls10, hello.sequence, 12 + size);
  put_big_endian(record, kHelloVerifyRequest, 1);
  put_big_endian(record, size, 3);
  put_big_endian(record, 0, 5);  // This is the first fragment of the first message.
  put_big_endian(record, size, 3);
  put_big_endian(record, kDtls10, 2);
  put_big_endian(record, cookie.size(), 1);
  append(record, cookie);
  return record;
}

Bytes decrypt_error_alert() {
  constexpr std::uint64_t kAfterAllFlights = 0xFF'FFFF;
  constexpr std::uint64_t kFatalDecryptError = 0x02'33;
  Bytes record = plain_record_head(DtlsContent::kAlert, kDtls12, kAfterAllFlights, 2);
  put_big_endian(record, kFatalDecryptError, 2);
  return record;
}

}  // namespace godwit::net
