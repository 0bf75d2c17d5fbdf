// The key of a session is its tenant and its client identifier (P-17, MQTT-3.1.3-2).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/containers/compact_text.h"
#include "base/encoding/siphash.h"
#include "base/ids.h"

namespace godwit::session {

struct SessionKey {
  TenantId tenant;
  CompactText client_id;
  friend bool operator==(const SessionKey&, const SessionKey&) = default;
};

// Hashes a name that a client has chosen. The hash is keyed, so clients cannot force collisions.
[[nodiscard]] inline std::uint64_t hash_of(HashKey key, TenantId tenant, std::string_view name) {
  return siphash(key, as_bytes(name)) ^ (tenant.value() * 0x9E3779B97F4A7C15U);
}

// The hash is keyed, because clients choose their ids. All threads of a process use the same key,
// because the hash determines the home of a client id.
class SessionKeyHash {
 public:
  explicit SessionKeyHash(HashKey key) : key_(key) {}
  std::size_t operator()(const SessionKey& key) const {
    return hash_of(key_, key.tenant, key.client_id.view());
  }

 private:
  HashKey key_;
};

}  // namespace godwit::session
