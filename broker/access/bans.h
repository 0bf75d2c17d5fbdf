// Bans keep clients out by client id, user name or range of IP addresses, each until its deadline.
//
// The object is immutable once it is shared with other threads. The class is pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "broker/access/address_range.h"

namespace godwit::access {

enum class BanKind : std::uint8_t { kClient, kUser, kAddress };
inline constexpr std::array<std::string_view, 3> kBanKindNames{"client", "user", "address"};

class Bans {
 public:
  // A field is empty if it is not known yet.
  struct Who {
    std::string_view client_id;
    std::string_view user_name;
    std::string_view host;
  };

  // Ignores an address that AddressRange cannot read.
  void add(BanKind kind, std::string name, Instant until);

  // Returns the kind of the first ban that applies. An address takes one search for each length of
  // prefix that is in use.
  [[nodiscard]] std::optional<BanKind> find(const Who& who, Instant now) const;

 private:
  std::map<std::string, Instant, std::less<>> clients_;
  std::map<std::string, Instant, std::less<>> users_;
  std::map<unsigned, std::map<AddressRange, Instant>> ranges_by_bits_;
};

}  // namespace godwit::access
