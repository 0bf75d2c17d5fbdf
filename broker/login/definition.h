// A Definition is one `[[authenticator]]`. It names secrets and never holds them. The fields are
// the options of the same names.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace godwit::login {

inline constexpr std::size_t kAuthenticatorsMax = 16;

enum class Kind : std::uint8_t { kJwt, kHttp, kPostgresql };

[[nodiscard]] constexpr std::string_view name_of(Kind kind) {
  constexpr std::string_view kNames[] = {"jwt", "http", "postgresql"};
  return kNames[static_cast<std::size_t>(kind)];
}

struct Definition {
  std::string name;  // It has 1 to 48 of the characters a-z A-Z 0-9 _ -.
  Kind kind = Kind::kJwt;
  std::vector<std::string> listeners = {};  // Empty: all listeners.
  std::string client_id = "any";            // Or "user": the client id must equal the user name.
  // If false, a user name or attribute with `/`, `+` or `#` refuses the login.
  bool allow_topic_characters = false;
  bool disconnect_at_expiry = true;
  std::uint32_t expiry_spread_seconds = 5;  // A connection ends up to this long after its expiry.
  std::uint32_t timeout_seconds = 5;        // This bounds one request to a server.
  std::uint32_t waiting_logins_max = 100'000;

  std::string ca_file = {};  // Empty: the authorities of the system.
  std::string certificate_file = {};
  std::string certificate_key_file = {};

  // JWT. A claim is named by its whole name, or by a path with dots.
  std::string jwks_url = {};
  std::string key_file = {};     // It holds public keys as PEM, JWK or JWKS.
  std::string secret_file = {};  // It holds the key of HS256, HS384 and HS512.
  std::string issuer = {};
  std::string audience = {};
  std::vector<std::string> audiences = {};  // Each of these will do too.
  std::string audience_claim = "aud";
  std::string token_type = {};                    // If it is set, the header `typ` must have it.
  std::vector<std::string> required_claims = {};  // Each is CLAIM or CLAIM=VALUE.
  std::string user_claim = "sub";
  std::string roles_claim = {};
  std::string rules_claim = "acl";
  std::vector<std::string> attribute_claims = {};  // Each is CLAIM or NAME=CLAIM.
  std::uint32_t jwks_refresh_seconds = 300;

  // HTTP and PostgreSQL
  std::string url = {};
  std::uint16_t requests_max = 0;    // These may be under way. 0: 32 for HTTP, 2 for PostgreSQL.
  std::uint32_t cache_seconds = 60;  // An accepted login is remembered so long. 0: not at all.
  std::uint32_t cache_entries_max = 100'000;

  // HTTP. Each entry is FIELD=${PLACEHOLDER} or FIELD=TEXT. Empty: clientid, username and password.
  std::vector<std::string> body = {};
  std::string token_file = {};  // It holds a bearer token for the service.
  bool accept_bare_200 = false;

  // PostgreSQL
  std::string password_file = {};
  std::string query = {};
  // With "auto", a hash names its own form. Or "sha256", "pbkdf2-sha256" or "pbkdf2-sha512".
  std::string hash = "auto";
  std::string salt_position = "suffix";  // Or "prefix".
  std::uint32_t iterations = 4'096;

  friend bool operator==(const Definition&, const Definition&) = default;
};

}  // namespace godwit::login
