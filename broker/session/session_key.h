// The key of a session is its tenant and its client identifier (P-17, MQTT-3.1.3-2).
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "base/containers/compact_text.h"
#include "base/encoding/siphash.h"
#include "base/ids.h"

namespace godwit::session {

// Hashes a name that a client has chosen. The hash is keyed, so clients cannot force collisions.
[[nodiscard]] inline std::uint64_t hash_of(HashKey key, TenantId tenant, std::string_view name) {
  return siphash(key, as_bytes(name)) ^ (tenant.value() * 0x9E3779B97F4A7C15U);
}

// A key carries its hash, because a CONNECT looks the client id up in several tables. All threads
// of a process use the same `HashKey`, because the hash determines the home of a client id.
struct SessionKey {
  TenantId tenant;
  std::uint32_t hash = 0;
  CompactText client_id;
  friend bool operator==(const SessionKey&, const SessionKey&) = default;
};

[[nodiscard]] inline SessionKey make_key(HashKey key, TenantId tenant, CompactText client_id) {
  const auto hash = static_cast<std::uint32_t>(hash_of(key, tenant, client_id.view()));
  return {tenant, hash, std::move(client_id)};
}

struct SessionKeyHash {
  std::uint32_t operator()(const SessionKey& key) const noexcept { return key.hash; }
};

}  // namespace godwit::session
