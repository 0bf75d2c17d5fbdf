#include "broker/access/passwords/mosquitto_hash.h"

#include <charconv>
#include <utility>

#include "base/encoding/base64.h"

namespace godwit::access {
namespace {

constexpr std::size_t kMosquittoSaltBytesMax = 64;

}  // namespace

bool MosquittoHash::is_form(std::string_view text) {
  return text.starts_with("$6$") || text.starts_with("$7$");
}

std::optional<MosquittoHash> MosquittoHash::parse(std::string_view text) {
  if (!is_form(text)) {
    return std::nullopt;
  }
  const bool is_iterated = text[1] == '7';
  text.remove_prefix(3);
  std::uint32_t iterations = 0;
  if (is_iterated) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), iterations);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (error != std::errc{} || iterations == 0 || iterations > kMosquittoIterationsMax ||
        !text.starts_with('$')) {
      return std::nullopt;
    }
    text.remove_prefix(1);
  }
  const std::size_t dollar = text.find('$');
  if (dollar == std::string_view::npos) {
    return std::nullopt;
  }
  auto salt = from_base64(text.substr(0, dollar));
  auto digest = from_base64(text.substr(dollar + 1));
  if (!salt || salt->empty() || salt->size() > kMosquittoSaltBytesMax || !digest ||
      digest->size() != kMosquittoDigestBytes) {
    return std::nullopt;
  }
  return MosquittoHash{iterations, std::move(*salt), std::move(*digest)};
}

}  // namespace godwit::access
