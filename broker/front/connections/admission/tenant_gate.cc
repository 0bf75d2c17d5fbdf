#include "broker/front/connections/admission/tenant_gate.h"

#include <memory>
#include <utility>

#include "broker/front/connections/admission/rate_gate.h"
#include "broker/front/delivery/mounting.h"
#include "broker/mqtt/text/tenant_names.h"

namespace godwit::front {
namespace {

using mqtt::ReasonCode;

constexpr std::string_view kTenantHasChanged =
    "the tenant of the client, or its mount, has changed";

struct ChosenTenant {
  tenancy::SharedTenant tenant;
  tenancy::Mount mount;
};

// The value is empty for a client without a tenant.
Result<std::optional<ChosenTenant>, tenancy::Refusal> choose_tenant(const Connection& connection,
                                                                    const access::Subject& who,
                                                                    const FrontSettings& settings) {
  if (settings.tenants == nullptr || connection.is_connector) {
    return std::nullopt;
  }
  if (who.client_id.starts_with(mqtt::kTenantPrefix)) {
    return fail(tenancy::Refusal{ReasonCode::kClientIdentifierNotValid,
                                 "client ids that begin with $tenant/ are reserved"});
  }
  auto tenant =
      settings.tenants->choose(who.principal, settings.listener_name(connection.listener));
  if (!tenant) {
    return fail(std::move(tenant.error()));
  }
  if (*tenant == nullptr) {
    return std::nullopt;
  }
  // A node of 0.3.0 would give the stored client ids to anybody.
  if (settings.shards.is_clustered && !settings.shards.has_versions) {
    return fail(tenancy::Refusal{ReasonCode::kServerUnavailable, "tenants need feature level 4"});
  }
  auto mount =
      tenancy::Mount::make((*tenant)->definition, who.client_id, who.principal.user_name.view());
  if (!mount) {
    return fail(tenancy::Refusal{ReasonCode::kClientIdentifierNotValid, mount.error()});
  }
  return ChosenTenant{*std::move(tenant), *std::move(mount)};
}

std::optional<tenancy::Refusal> mount_connect(PendingConnect& connect, const ChosenTenant& chosen) {
  const std::string id =
      mqtt::stored_client_id({chosen.tenant->definition.name, connect.key.client_id.view()});
  if (id.size() > UINT16_MAX) {
    return tenancy::Refusal{ReasonCode::kClientIdentifierNotValid,
                            "the client id is too long with the name of the tenant"};
  }
  if (connect.will && !Mounting::mount_will(chosen.mount, *connect.will)) {
    return connect.will->message->topic().begins_with_dollar()
               ? tenancy::Refusal{ReasonCode::kNotAuthorized,
                                  "the will of a tenant's client cannot begin with $"}
               : tenancy::Refusal{ReasonCode::kTopicNameInvalid,
                                  "a topic of the will is too long with the mount of the tenant"};
  }
  connect.key.client_id = id;
  connect.mount = chosen.mount.prefix();
  return std::nullopt;
}

}  // namespace

std::optional<tenancy::Refusal> enter_tenant(Connection& connection, PendingConnect& connect,
                                             const FrontSettings& settings) {
  const std::string_view id = connect.key.client_id.view();
  const mqtt::TenantClient was =
      connect.mount.empty() ? mqtt::TenantClient{{}, id} : mqtt::split_client_id(id);
  auto chosen = choose_tenant(connection, {connect.principal, was.id}, settings);
  if (!chosen) {
    return std::move(chosen.error());
  }
  if (std::exchange(connect.has_chosen_tenant, true)) {
    const bool is_same = *chosen ? (*chosen)->tenant->definition.name == was.tenant &&
                                       (*chosen)->mount.prefix() == connect.mount
                                 : connect.mount.empty();
    if (!is_same) {
      return tenancy::Refusal{ReasonCode::kServerUnavailable, kTenantHasChanged};
    }
  } else if (auto refusal = *chosen ? mount_connect(connect, **chosen) : std::nullopt) {
    return refusal;
  }
  if (*chosen) {
    connection.login = std::make_unique<LoginState>();
    connection.login->membership =
        std::make_unique<Membership>(std::move((*chosen)->tenant), std::move((*chosen)->mount));
    connection.is_mounted = true;
  }
  return std::nullopt;
}

std::optional<tenancy::Refusal> count_for_tenant(Connection& connection,
                                                 const PendingConnect& connect,
                                                 const FrontSettings& settings) {
  if (!connection.is_mounted || connection.is_quiet ||
      connection.login->membership->count(
          siphash(settings.hash_key, as_bytes(connect.key.client_id.view())) | 1U)) {
    return std::nullopt;
  }
  return tenancy::Refusal{code_of_limit(connection, ReasonCode::kQuotaExceeded),
                          "all connections that the tenant's connections_max allows are in use"};
}

std::optional<tenancy::Refusal> review_tenant(Connection& connection,
                                              const access::Principal& principal,
                                              const FrontSettings& settings) {
  const std::string_view id = client_id_of(connection);
  auto chosen = choose_tenant(
      connection, {principal, connection.is_mounted ? mqtt::own_client_id(id) : id}, settings);
  if (!chosen) {
    return std::move(chosen.error());
  }
  const bool stays = *chosen ? connection.is_mounted && connection.login->membership->follow(
                                                            (*chosen)->tenant, (*chosen)->mount)
                             : !connection.is_mounted;
  if (!stays) {
    return tenancy::Refusal{ReasonCode::kNotAuthorized, kTenantHasChanged};
  }
  return std::nullopt;
}

}  // namespace godwit::front
