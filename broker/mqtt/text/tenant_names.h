// The client of a tenant has the stored id $tenant/NAME/ID. So whoever has a session, a will or a
// delayed message knows its tenant, and no record needs a field for it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace godwit::mqtt {

inline constexpr std::string_view kTenantPrefix = "$tenant/";

struct TenantClient {
  std::string_view tenant;  // It is empty for a client without a tenant.
  std::string_view id;      // The client knows itself by this id.
};

[[nodiscard]] constexpr TenantClient split_client_id(std::string_view stored) {
  if (stored.starts_with('$') && stored.starts_with(kTenantPrefix)) [[unlikely]] {
    const std::string_view rest = stored.substr(kTenantPrefix.size());
    if (const std::size_t slash = rest.find('/'); slash != 0 && slash != std::string_view::npos) {
      return {rest.substr(0, slash), rest.substr(slash + 1)};
    }
  }
  return {{}, stored};
}
[[nodiscard]] constexpr std::string_view own_client_id(std::string_view stored) {
  return split_client_id(stored).id;
}
[[nodiscard]] constexpr std::string_view tenant_of(std::string_view stored) {
  return split_client_id(stored).tenant;
}
[[nodiscard]] inline std::string stored_client_id(const TenantClient& client) {
  return std::string(kTenantPrefix).append(client.tenant).append("/").append(client.id);
}

// Returns the text with which all shared subscriptions of a tenant begin.
[[nodiscard]] inline std::string shares_of_tenant(std::string_view tenant) {
  return std::string("$share/$tenant:").append(tenant).append(":");
}

}  // namespace godwit::mqtt
