#include "broker/app/system/pem_file.h"

#include <cstddef>
#include <utility>

#include "broker/app/system/file.h"
#include "broker/app/system/text_decode.h"
#include "broker/net/layers/tls/tls_file.h"

namespace godwit::app {
namespace {

constexpr std::size_t kPemBytesMax = std::size_t{4} << 20U;

}  // namespace

Result<net::TlsText> read_pem(const std::string& file) {
  Result<std::string> bytes = read_file_bytes(file, kPemBytesMax);
  if (!bytes) {
    return fail(std::move(bytes.error()));
  }
  auto converted = net::pem_of_der(*bytes, file);
  if (!converted) {
    return fail(std::move(converted.error()));
  }
  if (*converted) {
    return net::TlsText{.pem = std::move(**converted), .name = file};
  }
  const Result<std::string> text = decode_text(*bytes);
  if (!text) {
    return fail(Error{file + ": " + text.error().text});
  }
  return net::TlsText{.pem = net::tidy_pem(*text), .name = file};
}

}  // namespace godwit::app
