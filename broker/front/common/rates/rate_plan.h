// A RatePlan holds the `[[rate]]` tables and `[flapping]`, and finds the table of a client.
//
// The object is immutable, and all fronts share it. A reload makes a new one. The class is pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/encoding/siphash.h"
#include "broker/access/address_range.h"
#include "broker/front/common/rates/rate.h"
#include "broker/front/common/rates/selector.h"

namespace godwit::front {

// Says which of the clients of a table share its limits.
enum class RateScope : std::uint8_t { kClient, kUser, kAddress, kAll, kTenant };

// A limit of 0 sets none.
struct RateRule {
  Selector selector = {};
  std::string address = {};  // This is an AddressRange, or empty.
  RateScope per = RateScope::kClient;
  Rate messages = {};
  Rate bytes = {};
  Rate connects = {};  // This limit is for each address, whatever `per` says.
  std::uint32_t connections_max = 0;
  std::uint32_t subscriptions_max = 0;  // This limit is for each session.

  [[nodiscard]] PublishRates publish_rates() const { return {messages, bytes}; }
  [[nodiscard]] bool limits_publishes() const { return messages.is_set() || bytes.is_set(); }
  [[nodiscard]] bool limits_clients() const {
    return limits_publishes() || connections_max != 0 || subscriptions_max != 0;
  }
};

struct FlappingRule {
  std::uint32_t connects_max = 0;  // 0 bans nobody.
  Duration window = std::chrono::seconds(60);
  Duration ban = std::chrono::seconds(300);
};

class RatePlan {
 public:
  struct Table {
    RateRule rule;
    std::size_t number = 0;  // The log counts the tables from 1.
    std::optional<access::AddressRange> range;
    // A table whose selectors and rates stay the same in a reload keeps this, and so its buckets.
    std::uint64_t fingerprint = 0;

    // Returns the name of the client's buckets. A gateway's client has no lasting id, so its user
    // and address stand for one.
    [[nodiscard]] std::uint64_t account_of(const Candidate& who, bool is_of_gateway,
                                           const HashKey& key) const;
    // Returns the name of the bucket for connects. Each listener has its own, so that forged
    // datagrams cannot keep an address from a listener for TCP.
    [[nodiscard]] std::uint64_t source_of(std::string_view host, std::uint16_t listener,
                                          const HashKey& key) const;
  };

  // Returns null if nothing is limited. The addresses of the rules must be valid.
  [[nodiscard]] static std::shared_ptr<const RatePlan> make(const std::vector<RateRule>& rules,
                                                            const FlappingRule& flapping = {});

  // Returns the first table that matches, or null. It skips those that limit only connects.
  [[nodiscard]] const Table* for_client(const Candidate& who) const;
  // Returns the first table that matches and limits connects, or null.
  [[nodiscard]] const Table* for_connect(std::string_view listener, std::string_view host) const;
  [[nodiscard]] const FlappingRule& flapping() const { return flapping_; }

 private:
  std::vector<Table> tables_;
  FlappingRule flapping_;
};

}  // namespace godwit::front
