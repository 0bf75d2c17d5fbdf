// AssignedIds draws the id of a client that brings none, if possible in a shard that serves.
//
// Thread: the front's. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/random.h"
#include "broker/front/shards/held_leases.h"
#include "broker/front/shards/shard_link.h"
#include "broker/mqtt/text/tenant_names.h"

namespace godwit::front {

class AssignedIds {
 public:
  AssignedIds(const FrontSettings& settings, const HeldLeases& leases, Random& random)
      : settings_(settings), leases_(leases), random_(random) {}

  // `key` gets the client's own id.
  void assign(session::SessionKey& key, Instant now, std::string_view tenant = {}) {
    constexpr int kDrawsMax = 64;
    for (int draws = 0; draws < kDrawsMax; ++draws) {
      key.client_id = draw();
      session::SessionKey stored = key;
      if (!tenant.empty()) {
        stored.client_id = mqtt::stored_client_id({tenant, key.client_id.view()});
      }
      const auto shard = client_hash(stored, settings_) % settings_.shards.count;
      if (leases_.is_fresh(ShardId(static_cast<std::uint16_t>(shard)), now)) {
        return;
      }
    }
  }

 private:
  // MQTT-3.1.3-6: 120 random bits make the id unique without a check.
  [[nodiscard]] std::string draw() {
    constexpr std::string_view kAlphabet = "0123456789abcdefghijklmnopqrstuv";
    std::string id = "auto-";
    for (int word = 0; word < 2; ++word) {
      std::uint64_t bits = random_.next_u64();
      for (int i = 0; i < 12; ++i, bits >>= 5U) {
        id += kAlphabet[bits & 31U];
      }
    }
    return id;
  }

  const FrontSettings& settings_;
  const HeldLeases& leases_;
  Random& random_;
};

}  // namespace godwit::front
