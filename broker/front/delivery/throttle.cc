#include "broker/front/delivery/throttle.h"

#include <algorithm>
#include <string>

#include "base/encoding/address.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {
namespace {

constexpr std::array<std::string_view, 5> kRateLimitNames{"connects", "connections", "flapping",
                                                          "publishes", "subscriptions"};

// Each wake-up costs a send to each receiver, and delays other clients. The long step needs buckets
// that do not overflow meanwhile, and that no other client empties.
Duration step_of(const RateRule& rule) {
  constexpr Duration kLongStep = std::chrono::milliseconds(50);
  const auto holds_a_second = [](const Rate& rate) {
    return rate.burst == 0 || rate.burst >= rate.per_second;
  };
  const bool is_long =
      rule.per == RateScope::kClient && holds_a_second(rule.messages) && holds_a_second(rule.bytes);
  return is_long ? kLongStep : Rate::kStep;
}

// Returns this node's part of the tenant's rates.
PublishRates rates_of(const Membership& member) {
  const auto part = [](std::uint32_t whole, std::uint32_t share) {
    return Rate{share == 0 ? whole : std::min(whole, share)};
  };
  return {part(member.quotas().messages_per_second, member.account().messages_share),
          part(member.quotas().bytes_per_second, member.account().bytes_share)};
}

}  // namespace

Throttle::Throttle(const Needs& needs, MetricSheet& metrics)
    : needs_(needs),
      plan_(needs.settings.rates),
      delays_(&metrics.add({MetricKind::kCounter, "godwit_rate_delays_total",
                            "Times that a client's input was paused for its rate."})),
      slowed_(&metrics.add({MetricKind::kGauge, "godwit_rate_slowed_clients",
                            "Clients whose input is paused for their rate."})),
      bans_(&metrics.add({MetricKind::kCounter, "godwit_flapping_bans_total",
                          "Bans of clients that connected too often."})),
      dropped_(&metrics.add({MetricKind::kCounter, "godwit_rate_records_dropped_total",
                             "Buckets, counts and bans that a full table forgot early."})) {
  for (std::size_t limit = 0; limit < refusals_.size(); ++limit) {
    refusals_[limit] = &metrics.add({MetricKind::kCounter, "godwit_rate_refusals_total",
                                     "Refusals for a rate, a quota or flapping.", "limit",
                                     kRateLimitNames[limit]});
  }
}

// --- the table of a client -----------------------------------------------------------------------

bool Throttle::choose(Connection& connection, const access::Subject& who, bool may_refuse) {
  const FrontSettings& settings = needs_.settings;
  const Candidate candidate{who.principal, who.client_id,
                            settings.listener_name(connection.listener),
                            host_in(connection.address)};
  const RatePlan::Table* table =
      plan_ == nullptr || connection.is_connector ? nullptr : plan_->for_client(candidate);
  const bool has_tenant_rate = connection.is_mounted && connection.membership().quotas().has_rate();
  Seat seat{table != nullptr && table->rule.limits_clients() ? table : nullptr, {}, {}};
  // The client enters before it leaves, so that no other client gets its place in between.
  if (seat.table != nullptr) {
    const bool counts = table->rule.connections_max != 0 && !connection.is_quiet;
    seat.of_table.holder = {table->account_of(candidate, connection.is_local, settings.hash_key),
                            counts ? siphash(settings.hash_key, as_bytes(who.client_id)) | 1U : 0};
    seat.of_table.account = settings.rate_ledger->enter(
        seat.of_table.holder, may_refuse ? table->rule.connections_max : 0, needs_.now);
  }
  const bool is_refused = seat.table != nullptr && seat.of_table.account == nullptr;
  if (has_tenant_rate && !is_refused) {
    seat.of_tenant.holder = {siphash(settings.hash_key, as_bytes(mqtt::tenant_of(who.client_id)))};
    seat.of_tenant.account = settings.rate_ledger->enter(seat.of_tenant.holder, 0, needs_.now);
  }
  forget(connection);
  if (is_refused || (seat.table == nullptr && !has_tenant_rate)) {
    return !is_refused;
  }
  seats_[connection.id.index.value()] = seat;
  // The gateways for HTTP and CoAP call `charge_request` instead.
  connection.is_metered =
      (has_tenant_rate || table->rule.limits_publishes()) &&
      (!connection.is_local || mqtt::own_client_id(who.client_id).starts_with(kAmqpClientPrefix));
  return true;
}

void Throttle::choose_again(Connection& connection) {
  if (const access::Principal* principal = principal_of(connection)) {
    choose(connection, {*principal, client_id_of(connection)}, /*may_refuse=*/false);
  } else {
    forget(connection);
  }
}

void Throttle::leave(Connection& connection) {
  const auto left = seats_.extract(connection.id.index.value());
  if (left.empty()) {
    return;
  }
  const Seat& seat = left.mapped();
  if (connection.waits_for_rate) {
    resume(connection, seat);
  }
  const auto give_up = [&](const Buckets& buckets, const PublishRates& rates) {
    if (seat.paid_bytes != 0) {
      buckets.account->refund(rates, seat.paid_bytes);
    }
    needs_.settings.rate_ledger->leave(buckets.holder, needs_.now);
  };
  if (seat.of_table.account != nullptr) {
    give_up(seat.of_table, seat.table->rule.publish_rates());
  }
  if (seat.of_tenant.account != nullptr) {
    give_up(seat.of_tenant, rates_of(connection.membership()));
  }
  connection.is_metered = false;
  note_dropped_records();
}

// --- limits --------------------------------------------------------------------------------------

Instant Throttle::pay(const Connection& connection, const Seat& seat, std::uint32_t bytes,
                      Instant now) {
  Instant due = now;
  if (seat.of_tenant.account != nullptr) {
    tenancy::Account& account = connection.membership().account();
    due = seat.of_tenant.account->pay(rates_of(connection.membership()), bytes, now);
    account.metered_bytes.fetch_add(bytes, std::memory_order_relaxed);
    if (due > now) {
      ++account.rate_delays;
    }
  }
  return seat.table == nullptr ? due
                               : std::max(due, seat.of_table.account->pay(
                                                   seat.table->rule.publish_rates(), bytes, now));
}

bool Throttle::holds(Connection& connection, const mqtt::Frame& frame) {
  Seat& seat = seats_.at(connection.id.index.value());
  if (frame.type != mqtt::PacketType::kPublish || seat.paid_bytes != 0) {
    return false;
  }
  seat.paid_bytes = static_cast<std::uint32_t>(frame.bytes.size());
  const Instant due = pay(connection, seat, seat.paid_bytes, needs_.now);
  if (due <= needs_.now) {
    return false;
  }
  const Duration step = seat.of_tenant.account != nullptr ? Rate::kStep : step_of(seat.table->rule);
  seat.due = add_saturating(due, (step - due.time_since_epoch() % step) % step);
  waiting_.emplace(seat.due, connection.id.index);
  connection.waits_for_rate = true;
  delays_->increment();
  slowed_->increment();
  log_once(connection, seat, RateLimit::kPublishes);
  return true;
}

std::uint32_t Throttle::charge(ConnectionIndex client, std::uint32_t bytes, Instant now) {
  const auto found = seats_.find(client.value());
  if (found == seats_.end()) {
    return 0;
  }
  const Seat& seat = found->second;
  const Connection& connection = needs_.connections.at(client);
  Instant due = now;
  if (seat.of_tenant.account != nullptr) {
    due = seat.of_tenant.account->due(rates_of(connection.membership()), bytes);
    connection.membership().account().rate_delays += due > now ? 1 : 0;
  }
  if (seat.table != nullptr) {
    due = std::max(due, seat.of_table.account->due(seat.table->rule.publish_rates(), bytes));
  }
  if (due <= now) {
    pay(connection, seat, bytes, now);
    return 0;
  }
  note_refusal(connection, RateLimit::kPublishes);
  const Duration wait = std::min<Duration>(due - now, std::chrono::hours(24));
  return static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::seconds>(wait).count());
}

bool Throttle::has_all_subscriptions(const Connection& connection, std::size_t held) const {
  const auto found = seats_.find(connection.id.index.value());
  const std::size_t held_max = found == seats_.end() || found->second.table == nullptr
                                   ? 0
                                   : found->second.table->rule.subscriptions_max;
  return held_max != 0 && held >= held_max;
}

void Throttle::catch_up() {
  if (plan_ != needs_.settings.rates) {
    // The former plan has to live until every seat has left it.
    const auto former = std::exchange(plan_, needs_.settings.rates);
    needs_.connections.for_each([this](Connection& connection) { choose_again(connection); });
    if (plan_ == nullptr || plan_->flapping().connects_max == 0) {
      needs_.settings.rate_ledger->forget_flapping();
    }
  }
  if (std::exchange(tenants_, needs_.settings.tenants) != tenants_) {
    needs_.connections.for_each([this](Connection& connection) {
      const auto seat =
          connection.is_mounted ? seats_.find(connection.id.index.value()) : seats_.end();
      const bool had_rate = seat != seats_.end() && seat->second.of_tenant.account != nullptr;
      if (connection.is_mounted && had_rate != connection.membership().quotas().has_rate()) {
        choose_again(connection);
      }
    });
  }
  while (next_deadline() <= needs_.now) {
    const ConnectionIndex index = waiting_.begin()->second;
    resume(needs_.connections.at(index), seats_.at(index.value()));
  }
}

void Throttle::resume(Connection& connection, const Seat& seat) {
  waiting_.erase({seat.due, connection.id.index});
  slowed_->decrement();
  connection.waits_for_rate = false;
  if (connection.is<Open>()) {
    needs_.wire.end_hold(connection);
  }
}

// --- counters and log ----------------------------------------------------------------------------

void Throttle::note_refusal(const Connection& connection, RateLimit limit) {
  refusals_[static_cast<std::size_t>(limit)]->increment();
  if (const auto found = seats_.find(connection.id.index.value()); found != seats_.end()) {
    log_once(connection, found->second, limit);
  }
}

void Throttle::note_dropped_records() {
  dropped_->add(static_cast<std::int64_t>(needs_.settings.rate_ledger->take_dropped()));
}

void Throttle::log_once(const Connection& connection, Seat& seat, RateLimit limit) const {
  const auto number = static_cast<std::size_t>(limit);
  if ((seat.logged & 1U << number) != 0) {
    return;
  }
  seat.logged |= 1U << number;
  needs_.log.client_event(
      LogLevel::kInfo, "rate_exceeded",
      {{"peer", connection.address},
       {"client", client_id_of(connection)},
       {"limit", kRateLimitNames[number]},
       {"table", seat.table != nullptr ? std::to_string(seat.table->number) : "tenant"}});
}

}  // namespace godwit::front
