// Bans keep clients out by client id, user name, range of IP addresses or certificate, each until
// its deadline.
//
// A certificate is named by its id, ISSUER:SERIAL, where ISSUER is OpenSSL's hash of the issuer's
// name. A chain is a text with such ids, separated by blanks, which begins with the client's own.
// A chain ends with " sha256=" and the SHA-256 hash of the client's certificate, in base64.
//
// The object is immutable once it is shared with other threads. The class is pure, and its copies
// share their entries.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/containers/packed_map.h"
#include "base/time.h"
#include "broker/access/address_range.h"

namespace godwit::access {

enum class BanKind : std::uint8_t { kClient, kUser, kAddress, kCertificate };
inline constexpr std::array<std::string_view, 4> kBanKindNames{"client", "user", "address",
                                                               "certificate"};

// Returns the id in the one spelling that is compared, or nothing if the text is no id. Case,
// leading zeros and colons within the serial number do not matter.
[[nodiscard]] std::optional<std::string> parse_certificate_id(std::string_view text);

inline constexpr std::string_view kThumbprintMark = " sha256=";
[[nodiscard]] inline std::string_view ids_in(std::string_view chain) {
  return chain.substr(0, chain.find(kThumbprintMark));
}
[[nodiscard]] inline std::string_view thumbprint_in(std::string_view chain) {
  return chain.substr(std::min(chain.size(), ids_in(chain).size() + kThumbprintMark.size()));
}

// Holds the ids that the revocation lists of a listener name.
class RevokedCertificates {
 public:
  explicit RevokedCertificates(std::vector<std::string> ids);
  // Returns the first revoked id of the chain, or an empty text.
  [[nodiscard]] std::string_view find_in(std::string_view chain) const;

 private:
  std::vector<std::string> sorted_;
};

class Bans {
 public:
  // A field is empty if it is not known yet.
  struct Who {
    std::string_view client_id;
    std::string_view user_name;
    std::string_view host;
    std::string_view certificate_chain = {};
  };

  // Ignores an address that AddressRange cannot read.
  void add(BanKind kind, std::string_view name, Instant until);
  void remove(BanKind kind, std::string_view name);

  // Returns the kind of the first ban that applies. An address takes one search for each length of
  // prefix that is in use.
  [[nodiscard]] std::optional<BanKind> find(const Who& who, Instant now) const;

 private:
  // The values are deadlines.
  std::array<PackedMap, kBanKindNames.size()> names_by_kind_;
  std::map<unsigned, PackedMap> ranges_by_bits_;
};

}  // namespace godwit::access
