#include "broker/front/connections/admission/rate_gate.h"

#include <string>

#include "base/encoding/address.h"

namespace godwit::front {

mqtt::ReasonCode code_of_limit(const Connection& connection, mqtt::ReasonCode reason) {
  return mqtt::is_v5(connection.version) ? reason : mqtt::ReasonCode::kServerBusy;
}

std::optional<RateGate::Refusal> RateGate::before_login(const Connection& connection,
                                                        Instant now) const {
  const FrontSettings& settings = needs_.settings;
  if (settings.rates == nullptr) {
    return std::nullopt;
  }
  const std::string_view host = host_in(connection.address);
  const RatePlan::Table* table =
      settings.rates->for_connect(settings.listener_name(connection.listener), host);
  if (table == nullptr) {
    return std::nullopt;
  }
  const std::uint64_t source = table->source_of(host, connection.listener, settings.hash_key);
  if (settings.rate_ledger->take_connect(source, table->rule.connects, now)) {
    needs_.throttle.note_dropped_records();
    return std::nullopt;
  }
  needs_.throttle.note_refusal(connection, RateLimit::kConnects);
  return Refusal{code_of_limit(connection, mqtt::ReasonCode::kConnectionRateExceeded),
                 "the address connects more often than rate.connects_per_second allows"};
}

std::optional<RateGate::Refusal> RateGate::after_login(Connection& connection,
                                                       const PendingConnect& connect,
                                                       Instant now) const {
  if (needs_.settings.rates == nullptr && !connection.is_mounted) {
    return std::nullopt;
  }
  if (is_banned(connection, connect, now)) {
    needs_.throttle.note_refusal(connection, RateLimit::kFlapping);
    return Refusal{mqtt::ReasonCode::kBanned,
                   "the client has connected more often than flapping.connects_max allows"};
  }
  if (!needs_.throttle.enter(connection, {connect.principal, connect.key.client_id.view()})) {
    needs_.throttle.note_refusal(connection, RateLimit::kConnections);
    return Refusal{code_of_limit(connection, mqtt::ReasonCode::kQuotaExceeded),
                   "all connections that rate.connections_max allows are in use"};
  }
  return std::nullopt;
}

void RateGate::connected(const Connection& connection, const PendingConnect& connect,
                         Instant now) const {
  if (const auto key = flap_key_of(connection, connect)) {
    needs_.settings.rate_ledger->count_connection(*key, needs_.settings.rates->flapping(), now);
    needs_.throttle.note_dropped_records();
  }
}

std::optional<std::uint64_t> RateGate::flap_key_of(const Connection& connection,
                                                   const PendingConnect& connect) const {
  const FrontSettings& settings = needs_.settings;
  if (settings.rates == nullptr || settings.rates->flapping().connects_max == 0 ||
      connection.is_local || connection.is_connector || connect.client_id_assigned) {
    return std::nullopt;
  }
  const std::uint64_t user =
      siphash(settings.hash_key, as_bytes(connect.principal.user_name.view()));
  return siphash({user, settings.hash_key.k1}, as_bytes(connect.key.client_id.view()));
}

bool RateGate::is_banned(const Connection& connection, const PendingConnect& connect,
                         Instant now) const {
  const auto key = flap_key_of(connection, connect);
  if (!key) {
    return false;
  }
  const FlappingRule& rule = needs_.settings.rates->flapping();
  const RateLedger::Flapper who(connect.key.client_id.view(), connect.principal.user_name.view());
  const RateLedger::Standing standing = needs_.settings.rate_ledger->judge(*key, who, rule, now);
  if (standing == RateLedger::Standing::kNewlyBanned) {
    needs_.throttle.note_ban();
    needs_.throttle.note_dropped_records();
    needs_.log.client_event(LogLevel::kWarn, "client_flaps",
                            {{"peer", connection.address},
                             {"client", who.first},
                             {"user", who.second},
                             {"ban_seconds", std::to_string(rule.ban / std::chrono::seconds(1))}});
  }
  return standing != RateLedger::Standing::kFree;
}

}  // namespace godwit::front
