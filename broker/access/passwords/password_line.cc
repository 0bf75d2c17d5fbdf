#include "broker/access/passwords/password_line.h"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "base/encoding/plain_text.h"
#include "broker/access/passwords/drawn_secret.h"
#include "broker/access/passwords/imported_hash.h"
#include "broker/access/passwords/mosquitto_hash.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/passwords/scram_verifier.h"
#include "broker/mqtt/text/user_name.h"

namespace godwit::access {
namespace {

// These limits bound the cost of verifying a hash. A hash beyond them is a mistake in the file.
constexpr std::uint32_t kMemoryKibMin = 8;
constexpr std::uint32_t kMemoryKibMax = 1U << 20U;
constexpr std::uint32_t kPassesMax = 64;
constexpr std::uint32_t kLanesMax = 16;
// These lengths are in base64 without padding: salts have 8 to 64 bytes, hashes 16 to 64.
constexpr std::size_t kSaltTextMin = 11;
constexpr std::size_t kHashTextMin = 22;
constexpr std::size_t kBase64TextMax = 86;

bool take(std::string_view& text, std::string_view expected) {
  if (!text.starts_with(expected)) {
    return false;
  }
  text.remove_prefix(expected.size());
  return true;
}

bool take_number(std::string_view& text, std::uint32_t min, std::uint32_t max) {
  std::uint32_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || value < min || value > max) {
    return false;
  }
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return true;
}

bool is_base64(char c) {
  return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '+' ||
         c == '/';
}

bool take_base64(std::string_view& text, std::size_t min, std::size_t max) {
  const auto size =
      static_cast<std::size_t>(std::ranges::find_if_not(text, is_base64) - text.begin());
  if (size < min || size > max) {
    return false;
  }
  text.remove_prefix(size);
  return true;
}

// Says whether the hash has the PHC string format and a cost within bounds.
bool is_argon2id(std::string_view hash) {
  return take(hash, "$argon2id$v=19$m=") && take_number(hash, kMemoryKibMin, kMemoryKibMax) &&
         take(hash, ",t=") && take_number(hash, 1, kPassesMax) && take(hash, ",p=") &&
         take_number(hash, 1, kLanesMax) && take(hash, "$") &&
         take_base64(hash, kSaltTextMin, kBase64TextMax) && take(hash, "$") &&
         take_base64(hash, kHashTextMin, kBase64TextMax) && hash.empty();
}

}  // namespace

bool is_own_hash(std::string_view hash) {
  return is_argon2id(hash) || is_drawn_hash(hash) || ScramVerifier::parse(hash);
}

bool is_known_hash(std::string_view hash) {
  return is_own_hash(hash) || is_bcrypt(hash) || ImportedHash::parse(hash) ||
         MosquittoHash::parse(hash);
}

std::optional<PasswordLine> PasswordLine::parse(std::string_view line) {
  const std::string_view content = without_blanks(line);
  if (content.empty()) {
    return std::nullopt;
  }
  const std::size_t colon = mqtt::end_of_user_name(line);
  const std::string_view name = line.substr(0, colon);
  const std::string_view rest = without_blanks(line.substr(std::min(colon + 1, line.size())));
  const std::string_view hash = rest.substr(0, rest.find_first_of(" \t"));
  const std::string_view behind = without_blanks(rest.substr(hash.size()));
  const bool is_well_formed = colon < line.size() && (behind.empty() || behind.starts_with('#'));
  if (content.starts_with('#') && !(line.starts_with('#') && is_well_formed &&
                                    PasswordFile::can_be_added(name) && is_own_hash(hash))) {
    return std::nullopt;
  }
  // A name cannot contain a tab, so a tab next to it is only layout.
  const bool has_tab = name.contains('\t');
  return PasswordLine{has_tab ? without_blanks(name) : name, hash, is_well_formed};
}

}  // namespace godwit::access
