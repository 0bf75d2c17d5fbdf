#include "broker/access/bans.h"

#include <algorithm>
#include <utility>
#include "broker/mqtt/text/gateway_names.h"

namespace godwit::access {
namespace {

// RFC 5280 allows 40 digits. An id has only the first digits of a number that is longer than this.
constexpr std::size_t kSerialDigitsMax = 128;
constexpr std::size_t kIssuerDigits = 8;

template <class Test>
std::string_view first_in_chain(std::string_view chain, Test test) {
  for (chain = ids_in(chain); !chain.empty();) {
    const std::string_view id = chain.substr(0, chain.find(' '));
    if (test(id)) {
      return id;
    }
    chain.remove_prefix(std::min(chain.size(), id.size() + 1));
  }
  return {};
}

std::string key_of_range(const AddressRange& address, unsigned bits) {
  const AddressRange range = address.prefix(bits);
  return std::string(range.is_v6 ? "6" : "4").append(range.bytes.begin(), range.bytes.end());
}

}  // namespace

std::optional<std::string> parse_certificate_id(std::string_view text) {
  if (text.find(':') != kIssuerDigits) {
    return std::nullopt;
  }
  std::string digits(text);
  std::erase(digits, ':');
  // Some authorities issue negative numbers, although RFC 5280 forbids that.
  const bool is_negative = digits.find('-') == kIssuerDigits;
  digits.erase(kIssuerDigits, is_negative ? 1 : 0);
  if (digits.size() == kIssuerDigits ||
      digits.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos) {
    return std::nullopt;
  }
  for (char& digit : digits) {
    digit = static_cast<char>(digit | 0x20);  // This bit makes a letter small, and 0 to 9 have it.
  }
  const std::size_t first =
      std::min(digits.find_first_not_of('0', kIssuerDigits), digits.size() - 1);
  return digits.substr(0, kIssuerDigits)
      .append(is_negative ? ":-" : ":")
      .append(digits, first, kSerialDigitsMax);
}

RevokedCertificates::RevokedCertificates(std::vector<std::string> ids) : sorted_(std::move(ids)) {
  std::ranges::sort(sorted_);
}

std::string_view RevokedCertificates::find_in(std::string_view chain) const {
  return first_in_chain(chain, [this](std::string_view id) {
    return std::binary_search(sorted_.begin(), sorted_.end(), id);
  });
}

void Bans::add(BanKind kind, std::string_view name, Instant until) {
  if (kind != BanKind::kAddress) {
    names_by_kind_.at(static_cast<std::size_t>(kind)).set(name, packed_instant(until));
  } else if (const auto range = AddressRange::parse(name)) {
    ranges_by_bits_[range->bits].set(key_of_range(*range, range->bits), packed_instant(until));
  }
}

void Bans::remove(BanKind kind, std::string_view name) {
  if (kind != BanKind::kAddress) {
    names_by_kind_.at(static_cast<std::size_t>(kind)).erase(name);
  } else if (const auto range = AddressRange::parse(name)) {
    ranges_by_bits_[range->bits].erase(key_of_range(*range, range->bits));
    std::erase_if(ranges_by_bits_, [](const auto& some) { return some.second.empty(); });
  }
}

std::optional<BanKind> Bans::find(const Who& who, Instant now) const {
  const auto holds = [now](const auto& deadlines, const auto& key) {
    const auto found = deadlines.find(key);
    return found && now < unpacked_instant(*found);
  };
  const auto names = [&](BanKind kind, std::string_view name) {
    return holds(names_by_kind_.at(static_cast<std::size_t>(kind)), name);
  };
  // A device whose id is its user name must not get around the ban by a gateway.
  const auto id_of_user = [&] {
    const std::string_view tenant = mqtt::tenant_of(who.client_id);
    return tenant.empty() ? std::string(who.user_name)
                          : mqtt::stored_client_id({tenant, who.user_name});
  };
  if (names(BanKind::kClient, who.client_id) ||
      (mqtt::is_of_gateway(who.client_id) && names(BanKind::kClient, id_of_user()))) {
    return BanKind::kClient;
  }
  if (names(BanKind::kUser, who.user_name)) {
    return BanKind::kUser;
  }
  const auto is_banned = [&](std::string_view id) { return names(BanKind::kCertificate, id); };
  if (!first_in_chain(who.certificate_chain, is_banned).empty()) {
    return BanKind::kCertificate;
  }
  const auto address = ranges_by_bits_.empty() ? std::nullopt : AddressRange::parse(who.host);
  const auto has_it = [&](const auto& some) {
    return holds(some.second, key_of_range(*address, some.first));
  };
  if (address && std::ranges::any_of(ranges_by_bits_, has_it)) {
    return BanKind::kAddress;
  }
  return std::nullopt;
}

}  // namespace godwit::access
