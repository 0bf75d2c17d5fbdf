#include "broker/access/bans.h"

#include <algorithm>
#include <utility>

namespace godwit::access {

void Bans::add(BanKind kind, std::string name, Instant until) {
  if (kind != BanKind::kAddress) {
    (kind == BanKind::kClient ? clients_ : users_).insert_or_assign(std::move(name), until);
  } else if (const auto range = AddressRange::parse(name)) {
    ranges_by_bits_[range->bits].insert_or_assign(range->prefix(range->bits), until);
  }
}

std::optional<BanKind> Bans::find(const Who& who, Instant now) const {
  const auto holds = [now](const auto& deadlines, const auto& key) {
    const auto found = deadlines.find(key);
    return found != deadlines.end() && now < found->second;
  };
  if (holds(clients_, who.client_id)) {
    return BanKind::kClient;
  }
  if (holds(users_, who.user_name)) {
    return BanKind::kUser;
  }
  const auto address = ranges_by_bits_.empty() ? std::nullopt : AddressRange::parse(who.host);
  const auto has_it = [&](const auto& some) {
    return holds(some.second, address->prefix(some.first));
  };
  if (address && std::ranges::any_of(ranges_by_bits_, has_it)) {
    return BanKind::kAddress;
  }
  return std::nullopt;
}

}  // namespace godwit::access
