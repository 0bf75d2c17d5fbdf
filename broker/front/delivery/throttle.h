// The Throttle gives each client of a front its `[[rate]]` table and the rate of its tenant, and
// stops reading from a client whose next PUBLISH is not due yet (ADR 0052). A client with neither
// costs it no memory.
//
// Thread: the front's. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <set>
#include <unordered_map>
#include <utility>

#include "base/telemetry/log.h"
#include "broker/front/common/rates/rate_ledger.h"
#include "broker/front/common/settings.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/state/connection.h"
#include "broker/mqtt/frame.h"

namespace godwit::front {

// The enumerators are in the order of the labels of godwit_rate_refusals_total.
enum class RateLimit : std::uint8_t {
  kConnects,
  kConnections,
  kFlapping,
  kPublishes,
  kSubscriptions
};

class Throttle {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    Wire& wire;
    const Log& log;
    const Instant& now;
  };
  Throttle(const Needs& needs, MetricSheet& metrics);

  // Gives a client that has logged in its table. Returns false if that allows no more connections.
  [[nodiscard]] bool enter(Connection& connection, const access::Subject& who) {
    return choose(connection, who, /*may_refuse=*/true);
  }
  // Chooses the table again after the client's grant or tenant has changed. It refuses nobody.
  void choose_again(Connection& connection);
  void forget(Connection& connection) {
    if (!seats_.empty()) {
      leave(connection);
    }
  }

  // These two are for a connection that `is_metered`. The first returns true if the packet must
  // wait for a ResumeInput. A packet is paid for once, however often it is shown until it has
  // `passed`.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame);
  void passed(const Connection& connection) {
    seats_.at(connection.id.index.value()).paid_bytes = 0;
  }
  // Pays for the publish of a request by HTTP or CoAP, and returns 0. For a request that is over
  // the rate, it returns the seconds after which the client may try again.
  [[nodiscard]] std::uint32_t charge_request(ConnectionIndex client, std::size_t bytes,
                                             Instant now) {
    return seats_.empty() ? 0 : charge(client, static_cast<std::uint32_t>(bytes), now);
  }
  [[nodiscard]] bool has_all_subscriptions(const Connection& connection, std::size_t held) const;

  // Takes over a new plan or new tenants from the settings, and resumes the clients that are due.
  void advance() {
    if (plan_ != needs_.settings.rates || tenants_ != needs_.settings.tenants || !waiting_.empty())
        [[unlikely]] {
      catch_up();
    }
  }
  [[nodiscard]] Instant next_deadline() const {
    return waiting_.empty() ? kNever : waiting_.begin()->first;
  }

  // Counts a refusal. It also logs the first of a connection that has a table.
  void note_refusal(const Connection& connection, RateLimit limit);
  void note_ban() { bans_->increment(); }
  void note_dropped_records();

 private:
  struct Buckets {
    RateLedger::Holder holder;
    RateAccount* account = nullptr;  // It is null if there is no such limit.
  };
  struct Seat {
    const RatePlan::Table* table = nullptr;
    Buckets of_table;
    Buckets of_tenant;
    Instant due = {};              // The connection waits until then.
    std::uint32_t paid_bytes = 0;  // The next packet has this size and is paid for.
    std::uint32_t logged = 0;      // It has a bit for each RateLimit.
  };

  bool choose(Connection& connection, const access::Subject& who, bool may_refuse);
  void leave(Connection& connection);
  // Returns when the message may pass.
  static Instant pay(const Connection& connection, const Seat& seat, std::uint32_t bytes,
                     Instant now);
  [[nodiscard]] std::uint32_t charge(ConnectionIndex client, std::uint32_t bytes, Instant now);
  void catch_up();
  void resume(Connection& connection, const Seat& seat);
  void log_once(const Connection& connection, Seat& seat, RateLimit limit) const;

  Needs needs_;
  std::shared_ptr<const RatePlan> plan_;  // The seats point into it.
  std::shared_ptr<const tenancy::Tenants> tenants_;
  std::unordered_map<std::uint32_t, Seat> seats_;  // The key is the connection's index.
  std::set<std::pair<Instant, ConnectionIndex>> waiting_;

  Metric* delays_;
  Metric* slowed_;
  Metric* bans_;
  Metric* dropped_;
  std::array<Metric*, 5> refusals_{};
};

}  // namespace godwit::front
