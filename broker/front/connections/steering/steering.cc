#include "broker/front/connections/steering/steering.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/encoding/address.h"
#include "broker/front/connections/admission/tenant_gate.h"

namespace godwit::front {

Steering::Effect Steering::carry_out(const Order& order) {
  SessionSlot* slot = needs_.sessions.find(
      session::make_key(needs_.settings.hash_key, TenantId(), order.client_id));
  if (slot == nullptr) {
    return Effect::kNoClient;
  }
  const bool is_in_shard = slot->is_durable() && order.act != Act::kDisconnect;
  if (is_in_shard &&
      (slot->in_shard->by.session != order.session || order.act == Act::kClearQueue)) {
    return Effect::kLeftToShard;
  }
  switch (order.act) {
    case Act::kEndSession:
      slot->session.expiry_interval_seconds = 0;
      [[fallthrough]];
    case Act::kDisconnect:
      needs_.lifecycle.disconnect(*slot->connection, mqtt::ReasonCode::kAdministrativeAction);
      break;
    case Act::kClearQueue:
      needs_.delivery.clear(*slot);
      break;
    case Act::kUnsubscribe:
      return unsubscribe(*slot, order.filter);
  }
  return is_in_shard ? Effect::kLeftToShard : Effect::kDone;
}

Steering::Effect Steering::unsubscribe(SessionSlot& slot, mqtt::TopicFilter filter) {
  if (!needs_.subscriptions.remove(slot, filter)) {
    return Effect::kNothing;
  }
  needs_.retained.cancel(slot, filter.text());
  const ClientEvents::Filter ended{std::string(filter.text())};
  needs_.events.unsubscribed(*slot.connection, {&ended, 1});
  if (!slot.is_durable()) {
    return Effect::kDone;
  }
  needs_.link.send_deferred(*slot.in_shard);
  // If the shard refuses, the client is disconnected, because the front now differs from it.
  needs_.link.request(slot.in_shard->shard,
                      records::Unsubscribe{slot.in_shard->by, {std::string(filter.text())}},
                      {ShardWaiter::Kind::kSession, slot.in_shard->connection.value()});
  return Effect::kLeftToShard;
}

void Steering::set_bans(std::shared_ptr<const access::Bans> bans) {
  needs_.settings.bans = std::move(bans);
  if (needs_.settings.bans != nullptr) {
    expel(*needs_.settings.bans, "the client is banned");
  }
}

void Steering::expel(const access::Bans& who, std::string_view explanation) {
  // A ban holds for everybody. The removal of a user spares an authenticator's subject of that
  // name.
  const bool is_ban = &who == needs_.settings.bans.get();
  needs_.connections.for_each([&](Connection& connection) {
    const access::Principal* principal = principal_of(connection);
    if (principal == nullptr || (!is_ban && !principal->grant.empty()) || connection.is_connector ||
        !who.find({client_id_of(connection), principal->user_name.view(),
                   host_in(connection.address), connection.certificate_chain()},
                  needs_.now)) {
      return;
    }
    expel(connection.id.index, explanation);
  });
}

void Steering::expel(ConnectionIndex index, std::string_view explanation) {
  Connection& connection = needs_.connections.at(index);
  InShard* its = connection.is<Open>() ? connection.slot()->in_shard.get() : nullptr;
  if (its != nullptr && its->will) {
    its->keeps_will = false;
    needs_.probe.denied(DeniedAction::kWill);
  }
  // A gateway would tell its caller to try again after an administrative action.
  needs_.lifecycle.disconnect(connection,
                              connection.is_local ? mqtt::ReasonCode::kNotAuthorized
                                                  : mqtt::ReasonCode::kAdministrativeAction,
                              explanation);
}

void Steering::set_tenants(std::shared_ptr<const tenancy::Tenants> tenants,
                           std::span<const std::string> changed) {
  const auto find = [](const auto& all, const std::string& name) {
    return all == nullptr ? nullptr : all->find(name);
  };
  for (const std::string& name : changed) {
    tallies_.change(find(needs_.settings.tenants, name), find(tenants, name));
  }
  needs_.settings.tenants = std::move(tenants);
  needs_.connections.for_each([&](Connection& connection) {
    const access::Principal* principal = principal_of(connection);
    if (const auto left = principal != nullptr
                              ? review_tenant(connection, *principal, needs_.settings)
                              : std::nullopt) {
      expel(connection.id.index, left->explanation);
    }
  });
}

bool Steering::serves(std::string_view user) const {
  bool is_found = false;
  needs_.connections.for_each([&](const Connection& connection) {
    const access::Principal* principal = principal_of(connection);
    is_found = is_found || (principal != nullptr && principal->user_name.view() == user &&
                            principal->grant.empty() && connection.certificate_name().empty() &&
                            !connection.is_connector);
  });
  return is_found;
}

void Steering::set_revoked(std::size_t listener,
                           std::shared_ptr<const access::RevokedCertificates> revoked) {
  std::vector<TlsRules>& all = needs_.settings.tls_rules;
  all.resize(std::max(all.size(), listener + 1));
  all[listener].revoked = std::move(revoked);
}

}  // namespace godwit::front
