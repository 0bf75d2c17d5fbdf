// Bans keep clients out by client id, user name or IP address, each until its deadline.
//
// The object is immutable once it is shared with other threads. The class is pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/time.h"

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

  void add(BanKind kind, std::string name, Instant until) {
    until_.at(static_cast<std::size_t>(kind)).insert_or_assign(std::move(name), until);
  }

  // Returns the kind of the first ban that applies.
  [[nodiscard]] std::optional<BanKind> find(const Who& who, Instant now) const {
    const std::array names{who.client_id, who.user_name, who.host};
    for (std::size_t kind = 0; kind < names.size(); ++kind) {
      const auto found = until_.at(kind).find(names.at(kind));
      if (found != until_.at(kind).end() && now < found->second) {
        return static_cast<BanKind>(kind);
      }
    }
    return std::nullopt;
  }

 private:
  std::array<std::map<std::string, Instant, std::less<>>, kBanKindNames.size()> until_;
};

}  // namespace godwit::access
