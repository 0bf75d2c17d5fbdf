#include "broker/front/delivery/throttle.h"

#include <algorithm>
#include <string>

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

// Returns null before the login, and after the end of the connection.
const access::Principal* proven_principal_of(const Connection& connection) {
  if (const auto* waiting = std::get_if<AwaitOpen>(&connection.state)) {
    return &waiting->connect->principal;
  }
  if (const auto* waiting = std::get_if<AwaitShard>(&connection.state)) {
    return &waiting->connect->principal;
  }
  return connection.is<Open>() ? &connection.slot()->session.principal : nullptr;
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
                            session::host_in(connection.address)};
  const RatePlan::Table* table =
      plan_ == nullptr || connection.is_connector ? nullptr : plan_->for_client(candidate);
  if (table == nullptr || !table->rule.limits_clients()) {
    forget(connection);
    return true;
  }
  const bool counts = table->rule.connections_max != 0 && !connection.is_quiet;
  const RateLedger::Holder holder{
      table->account_of(candidate, connection.is_local, settings.hash_key),
      counts ? siphash(settings.hash_key, as_bytes(who.client_id)) | 1U : 0};
  // The client enters before it leaves, so that no other client gets its place in between.
  RateAccount* account =
      settings.rate_ledger->enter(holder, may_refuse ? table->rule.connections_max : 0, needs_.now);
  forget(connection);
  if (account == nullptr) {
    return false;
  }
  seats_[connection.id.index.value()] = {table, holder, account};
  // The gateways for HTTP and CoAP call `charge_request` instead.
  connection.is_metered = table->rule.limits_publishes() &&
                          (!connection.is_local || who.client_id.starts_with(kAmqpClientPrefix));
  return true;
}

void Throttle::choose_again(Connection& connection) {
  if (const access::Principal* principal = proven_principal_of(connection)) {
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
  if (seat.paid_bytes != 0) {
    seat.account->refund(seat.table->rule, seat.paid_bytes);
  }
  connection.is_metered = false;
  needs_.settings.rate_ledger->leave(seat.holder, needs_.now);
  note_dropped_records();
}

// --- limits --------------------------------------------------------------------------------------

bool Throttle::holds(Connection& connection, const mqtt::Frame& frame) {
  Seat& seat = seats_.at(connection.id.index.value());
  if (frame.type != mqtt::PacketType::kPublish || seat.paid_bytes != 0) {
    return false;
  }
  seat.paid_bytes = static_cast<std::uint32_t>(frame.bytes.size());
  const Instant due = seat.account->pay(seat.table->rule, seat.paid_bytes, needs_.now);
  if (due <= needs_.now) {
    return false;
  }
  const Duration step = step_of(seat.table->rule);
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
  const Instant due = seat.account->due(seat.table->rule, bytes);
  if (due <= now) {
    seat.account->pay(seat.table->rule, bytes, now);
    return 0;
  }
  note_refusal(needs_.connections.at(client), RateLimit::kPublishes);
  const Duration wait = std::min<Duration>(due - now, std::chrono::hours(24));
  return static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::seconds>(wait).count());
}

bool Throttle::has_all_subscriptions(const Connection& connection, std::size_t held) const {
  const auto found = seats_.find(connection.id.index.value());
  const std::size_t held_max =
      found == seats_.end() ? 0 : found->second.table->rule.subscriptions_max;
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
    connection.last_packet = needs_.now;  // The wait does not count against the keep alive.
    needs_.wire.effect(ResumeInput{connection.id.index});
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
  needs_.log.client_event(LogLevel::kInfo, "rate_exceeded",
                          {{"peer", connection.address},
                           {"client", client_id_of(connection)},
                           {"limit", kRateLimitNames[number]},
                           {"table", std::to_string(seat.table->number)}});
}

}  // namespace godwit::front
