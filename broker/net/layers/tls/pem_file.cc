#include "broker/net/layers/tls/pem_file.h"

#include <cstddef>
#include <utility>

#include "base/os/text_decode.h"
#include "base/os/user_file.h"
#include "broker/net/layers/tls/tls_file.h"

namespace godwit::net {
namespace {

constexpr std::size_t kPemBytesMax = std::size_t{4} << 20U;

}  // namespace

Result<TlsText> read_pem(const std::string& file) {
  Result<std::string> bytes = os::read_file(file, kPemBytesMax);
  if (!bytes) {
    return fail(std::move(bytes.error()));
  }
  auto converted = pem_of_der(*bytes, file);
  if (!converted) {
    return fail(std::move(converted.error()));
  }
  if (*converted) {
    return TlsText{.pem = std::move(**converted), .name = file};
  }
  const Result<std::string> text = os::decode_text(*bytes);
  if (!text) {
    return fail(Error{file + ": " + text.error().text});
  }
  return TlsText{.pem = tidy_pem(*text), .name = file};
}

}  // namespace godwit::net
