#include "broker/access/passwords/imported_hash.h"

#include <algorithm>
#include <charconv>

#include "base/encoding/base64.h"
#include "base/encoding/hex.h"
#include "base/encoding/split.h"

namespace godwit::access {
namespace {

// These are in the order of ImportedHash::Form.
constexpr std::string_view kImportedPrefixes[] = {"$sha256$prefix$", "$sha256$suffix$",
                                                  "$pbkdf2-sha256$", "$pbkdf2-sha512$"};
constexpr std::string_view kDjangoPrefix = "pbkdf2_sha256$";
constexpr std::size_t kImportedSaltBytesMax = 128;

template <class Number>
bool read_whole_number(std::string_view text, Number& number, int base) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return error == std::errc{} && end == text.data() + text.size();
}

std::optional<Bytes> read_imported_digest(std::string_view text) {
  Bytes bytes;
  for (std::size_t at = 0; at < text.size(); at += 2) {
    std::uint8_t value = 0;
    if (text.size() % 2 != 0 || !read_whole_number(text.substr(at, 2), value, 16)) {
      return from_base64(text);
    }
    bytes.push_back(std::byte{value});
  }
  return bytes;
}

}  // namespace

bool is_bcrypt(std::string_view text) {
  constexpr std::string_view kAlphabet =
      "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  int cost = 0;
  return text.size() == 60 &&
         (text.starts_with("$2a$") || text.starts_with("$2b$") || text.starts_with("$2y$")) &&
         read_whole_number(text.substr(4, 2), cost, 10) && cost >= 4 && cost <= kBcryptCostMax &&
         text[6] == '$' && text.find_first_not_of(kAlphabet, 7) == std::string_view::npos;
}

std::optional<std::string> demands_of_imported_form(std::string_view text) {
  if (text.starts_with("$2")) {
    return "a whole $2a$, $2b$ or $2y$ hash of bcrypt with a cost from 4 to " +
           std::to_string(kBcryptCostMax);
  }
  if (text.starts_with("$sha256$")) {
    return "a whole $sha256$prefix$salt$digest or $sha256$suffix$salt$digest with a salt in base64";
  }
  if (text.starts_with("pbkdf2_")) {
    return "a whole pbkdf2_sha256$iterations$salt$digest of Django with at most " +
           std::to_string(kPbkdf2IterationsMax) + " iterations";
  }
  if (text.starts_with("$pbkdf2")) {
    return "a whole $pbkdf2-sha256$iterations$salt$digest or $pbkdf2-sha512$… with a salt in "
           "base64 and at most " +
           std::to_string(kPbkdf2IterationsMax) + " iterations";
  }
  return std::nullopt;
}

bool is_extended_hash(std::string_view text) {
  constexpr std::uint32_t kFormerIterationsMax = 1'000'000;
  const auto hash = ImportedHash::parse(text);
  return hash && (text.starts_with(kDjangoPrefix) || hash->iterations > kFormerIterationsMax);
}

std::optional<ImportedHash> ImportedHash::parse(std::string_view text) {
  if (text.starts_with(kDjangoPrefix)) {
    const auto parts = split(text, '$');
    std::uint32_t count = 0;
    return parts.size() == 4 && read_whole_number(parts[1], count, 10)
               ? make(Form::kPbkdf2Sha256, count, as_bytes(parts[2]), parts[3])
               : std::nullopt;
  }
  const auto* prefix = std::ranges::find_if(
      kImportedPrefixes, [&](std::string_view one) { return text.starts_with(one); });
  if (prefix == std::end(kImportedPrefixes)) {
    return std::nullopt;
  }
  ImportedHash hash{static_cast<Form>(prefix - std::begin(kImportedPrefixes))};
  const auto parts = split(text, '$');
  if (parts.size() != 5 ||
      (hash.is_iterated() && !read_whole_number(parts[2], hash.iterations, 10))) {
    return std::nullopt;
  }
  const auto salt = from_base64(parts[3]);
  return salt ? make(hash.form, hash.iterations, *salt, parts[4]) : std::nullopt;
}

std::optional<ImportedHash> ImportedHash::make(Form form, std::uint32_t iterations, ByteView salt,
                                               std::string_view digest) {
  ImportedHash hash{form, iterations, Bytes(salt.begin(), salt.end()),
                    read_imported_digest(digest).value_or(Bytes())};
  // PBKDF2 yields any length, and many passwords would fit a short digest.
  const std::size_t size = hash.digest.size();
  const bool fits = hash.is_iterated() ? size >= 16 && size <= 64 && iterations > 0 &&
                                             iterations <= kPbkdf2IterationsMax
                                       : size == 32;
  if (!fits || salt.size() > kImportedSaltBytesMax) {
    return std::nullopt;
  }
  return hash;
}

std::string ImportedHash::text() const {
  return std::string(kImportedPrefixes[static_cast<std::size_t>(form)]) +
         (is_iterated() ? std::to_string(iterations) + "$" : "") + to_base64(salt) + "$" +
         to_hex(digest);
}

}  // namespace godwit::access
