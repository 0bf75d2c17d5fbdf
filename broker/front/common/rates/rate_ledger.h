// The RateLedger holds what the clients of a node have used of their rates and quotas, and the bans
// of clients that flap. It is only in memory. Its keys are keyed hashes.
//
// Thread: any. A connect and the end of a connection take its lock; a publish does not.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "broker/front/common/rates/fading_map.h"
#include "broker/front/common/rates/rate_plan.h"

namespace godwit::front {

// An account has the buckets of one client, or of the clients that share a limit.
class RateAccount {
 public:
  // Returns when a message of this size would be within the rates.
  [[nodiscard]] Instant due(const PublishRates& rates, std::uint32_t bytes) const;
  // Pays for a message at once, and returns when it may pass. So clients pass in order.
  Instant pay(const PublishRates& rates, std::uint32_t bytes, Instant now);
  // Undoes the payment for a message that has not passed.
  void refund(const PublishRates& rates, std::uint32_t bytes);

 private:
  friend class RateLedger;

  std::atomic<Instant> messages_full_at_{};
  std::atomic<Instant> bytes_full_at_{};
  // The ledger's lock guards the following fields.
  std::uint32_t holders_ = 0;
  std::uint32_t clients_ = 0;  // The holders that count have this many different client ids.
};

class RateLedger {
 public:
  // This bounds each of: the buckets of absent clients, those of addresses, and the flap counts.
  static constexpr std::size_t kRecordsMax = 100'000;
  static constexpr std::size_t kBansMax = 10'000;

  struct Holder {
    std::uint64_t account = 0;
    std::uint64_t client = 0;  // 0 means that the holder does not count as a connection.
  };
  // Returns the account, which is valid until `leave`, or null if it has `clients_max` other client
  // ids. So a client can always take over its own connection. A `clients_max` of 0 sets no limit.
  [[nodiscard]] RateAccount* enter(const Holder& holder, std::uint32_t clients_max, Instant now);
  // The buckets are remembered until they are full.
  void leave(const Holder& holder, Instant now);

  // Returns false if the source is over its rate. Such an attempt costs it nothing.
  [[nodiscard]] bool take_connect(std::uint64_t source, const Rate& rate, Instant now);

  using Flapper = std::pair<std::string, std::string>;  // These are a client id and its user.
  enum class Standing : std::uint8_t { kFree, kNewlyBanned, kBanned };
  // `key` is the hash of the Flapper.
  void count_connection(std::uint64_t key, const FlappingRule& rule, Instant now);
  // Begins a ban if the client has had all the connections that the rule allows.
  [[nodiscard]] Standing judge(std::uint64_t key, const Flapper& who, const FlappingRule& rule,
                               Instant now);
  // Returns the first `count` bans behind `after`, each with its end.
  [[nodiscard]] std::map<Flapper, Instant> bans(const Flapper& after, std::size_t count,
                                                Instant now) const;
  // Returns false if no user's client of this id is banned.
  bool lift(const std::string& client_id, Instant now);
  void forget_flapping();

  // Returns how many records full tables have given up since the last call.
  [[nodiscard]] std::size_t take_dropped() { return dropped_.exchange(0); }

 private:
  std::atomic<std::size_t> dropped_ = 0;

  mutable std::mutex mutex_;  // Guards the following fields.
  // The first two maps have at most one entry for each connection.
  std::map<std::uint64_t, RateAccount> accounts_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint32_t> connections_of_holder_;
  FadingMap<std::uint64_t, std::pair<Instant, Instant>> absent_{kRecordsMax};
  FadingMap<std::uint64_t> sources_{kRecordsMax};
  FadingMap<std::uint64_t, std::uint32_t> flaps_{kRecordsMax};
  FadingMap<Flapper> bans_{kBansMax};
};

}  // namespace godwit::front
