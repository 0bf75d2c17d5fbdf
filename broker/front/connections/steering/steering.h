// Steering carries out what an operator asks of the clients that are connected to this front. A
// change to a session in a shard goes there as a command of its owner, as if the client had asked.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "broker/front/connections/lifecycle.h"

namespace godwit::front {

class Steering {
 public:
  struct Needs {
    FrontSettings& settings;
    ConnectionTable& connections;
    SessionTable& sessions;
    Subscriptions& subscriptions;
    Retained& retained;
    Delivery& delivery;
    Lifecycle& lifecycle;
    ShardLink& link;
    FrontProbe& probe;
    Stages& stages;
    const Instant& now;
    ClientEvents& events;
  };
  Steering(const Needs& needs, RetainedHome& home) : needs_(needs), tallies_(home.make_tallies()) {}

  // ShardLink describes these two.
  [[nodiscard]] std::uint64_t catch_up() { return needs_.link.catch_up(); }
  [[nodiscard]] const std::vector<ShardId>& missed_shards() const { return needs_.link.missed(); }
  [[nodiscard]] bool has_reached(std::uint64_t ticket) const {
    return needs_.link.has_reached(ticket);
  }

  enum class Act : std::uint8_t { kDisconnect, kEndSession, kClearQueue, kUnsubscribe };
  struct Order {
    Act act;
    std::string_view client_id;
    // A session in a shard is changed only if it has this number. So a repeated order spares the
    // session that the client has begun since.
    records::SessionNumber session = {};
    mqtt::TopicFilter filter = {};
  };
  enum class Effect : std::uint8_t {
    kNoClient,
    kNothing,     // The session has no such subscription.
    kDone,        // The front has done all.
    kLeftToShard  // The shard's state shows when it is done.
  };
  [[nodiscard]] Effect carry_out(const Order& order);

  // Replaces the bans, and disconnects the clients to which they apply. `bans` may be null.
  void set_bans(std::shared_ptr<const access::Bans> bans);
  // Disconnects the clients that `who` names and drops their wills, without keeping them out.
  void expel(const access::Bans& who, std::string_view explanation);
  void expel(ConnectionIndex index, std::string_view explanation);
  // Replaces the tenants, which may be null, and expels the clients that no longer belong where
  // they are. `changed` has the names of those that differ. New rates apply in this turn.
  void set_tenants(std::shared_ptr<const tenancy::Tenants> tenants,
                   std::span<const std::string> changed);
  // Says whether a connection has logged in with the password of this user.
  [[nodiscard]] bool serves(std::string_view user) const;
  // Keeps these certificates from logging in. The caller ends the connections that have one.
  void set_revoked(std::size_t listener,
                   std::shared_ptr<const access::RevokedCertificates> revoked);
  [[nodiscard]] std::uint32_t connection_slots() const { return needs_.connections.slots(); }
  // Replaces the rates, which may be null. Connected clients get their new tables in this turn.
  void set_rates(std::shared_ptr<const RatePlan> rates) {
    needs_.settings.rates = std::move(rates);
  }
  [[nodiscard]] std::shared_ptr<RateLedger> rate_ledger() const {
    return needs_.settings.rate_ledger;
  }
  // Each of the two is null if none runs.
  void set_traces(std::shared_ptr<const session::Traces> traces,
                  std::shared_ptr<const session::Traces> watches) {
    needs_.stages.stop_at_all(watches != nullptr, traces != nullptr);
    needs_.probe.set_traces(std::move(traces), std::move(watches));
  }

 private:
  [[nodiscard]] Effect unsubscribe(SessionSlot& slot, mqtt::TopicFilter filter);

  Needs needs_;
  RetainedTallies tallies_;
};

}  // namespace godwit::front
