// These routes show and change tenants. A change is a record, like that of a user.
#include <fmt/format.h>

#include <algorithm>

#include "broker/admin/api/access/tenant_records.h"
#include "broker/admin/api/access/tenant_removal.h"

namespace godwit::admin {

struct TenantFacts {
  std::string name;
  std::string state;
  std::string source;  // "file" or "stored".
  std::string user;
  std::string role;
  std::string listener;
  std::string mount;
  tenancy::Quotas quotas;
  TenantUse use = {};
};
GODWIT_FIELDS(TenantFacts, name, state, source, user, role, listener, mount, quotas, use);

struct ShownTenant : TenantFacts {
  std::vector<Missing> missing;
};
template <>
struct Fields<ShownTenant> {
  static constexpr std::string_view kName = "ShownTenant";
  template <class Self, class Visit>
  static void each(Self& self, const Visit& visit) {
    Fields<TenantFacts>::each(self, visit);
    GODWIT_FIELD(missing)
  }
};

namespace {

TenantFacts facts_of_tenant(const tenancy::Tenant& tenant) {
  const tenancy::Definition& its = tenant.definition;
  return {its.name,
          std::string(name_of(tenant.state)),
          tenant.is_stored ? "stored" : "file",
          its.user,
          its.role,
          its.listener,
          its.full_mount(),
          its.quotas};
}

// Adds up what all nodes count, and returns those that are missing.
std::vector<Missing> add_uses(const Call& call, std::vector<TenantFacts>& tenants) {
  TenantsQuestion question;
  for (const TenantFacts& one : tenants) {
    question.names.push_back(one.name);
  }
  auto gathered = tenants.empty() ? Gathered<TenantsQuestion::Reply>() : call.ask(question);
  for (const auto& [node, reply] : gathered.replies) {
    for (std::size_t at = 0; at < std::min(reply.size(), tenants.size()); ++at) {
      add_use(tenants[at].use, reply[at].use, /*is_of_other_node=*/true);
    }
  }
  call.note_if_behind(gathered.missing);
  return std::move(gathered.missing);
}

Outcome<Page<TenantFacts>> list_tenants(const Call& call) {
  const auto last = call.cursor();
  if (!last) {
    return fail(last.error());
  }
  Page<TenantFacts> page;
  const std::string search = call.text("search");
  call.host().access()->tenants->scan(*last, [&](const tenancy::Tenant& one) {
    if (!one.definition.name.contains(search)) {
      return true;
    }
    if (page.items.size() == call.number("limit")) {
      page.next = cursor_for(page.items.back().name);
      return false;
    }
    page.items.push_back(facts_of_tenant(one));
    return true;
  });
  page.missing = add_uses(call, page.items);
  return page;
}

Outcome<ShownTenant> show_tenant(const Call& call) {
  const std::shared_ptr<const tenancy::Tenants> tenants = call.host().access()->tenants;
  const tenancy::Tenant* tenant = tenants->find(call.text("name"));
  if (tenant == nullptr) {
    return problem(kNotFound, std::string(kNoSuchTenant));
  }
  std::vector one{facts_of_tenant(*tenant)};
  std::vector<Missing> missing = add_uses(call, one);
  return ShownTenant{std::move(one.front()), std::move(missing)};
}

// Returns the definition of the request, if it may take the place of the present one.
Outcome<tenancy::Definition> definition_to_set(const Call& call, const std::string& name,
                                               const tenancy::Tenants& tenants) {
  tenancy::Definition wanted{name,
                             call.text("user"),
                             call.text("role"),
                             call.text("listener"),
                             call.text("mount"),
                             {call.number("connections_max"), call.number("sessions_max"),
                              call.long_number("retained_bytes_max"),
                              call.number("messages_per_second"), call.number("bytes_per_second")}};
  const tenancy::Tenant* present = tenants.find(name);
  if (present != nullptr && present->state == tenancy::State::kRemoving) {
    return problem(
        kRefused,
        "Nothing is changed. Finish the removal first: godwit ctl tenants remove " + name);
  }
  if (present != nullptr && present->state != tenancy::State::kRemoved) {
    const std::string mount = present->definition.full_mount();
    if (call.flag("only_new")) {
      return problem(kRefused, "Nothing is changed. A tenant of this name exists.");
    }
    if (!wanted.mount.empty() && wanted.mount != mount) {
      return problem(kRefused, fmt::format("Nothing is changed. The mount stays {}, because the "
                                           "tenant's messages are below it.",
                                           mount));
    }
    wanted.mount = mount;
  }
  if (const auto fits = check_mount(wanted, tenants); !fits) {
    return fail(fits.error());
  }
  if (!wanted.has_selector() && tenants.options().attribute.empty()) {
    return problem(kInvalid,
                   "The tenant would take no client. Name a user, a role or a listener, or set the "
                   "option tenants.attribute.");
  }
  if (const std::string rival = tenants.rival_of(wanted); !rival.empty()) {
    return problem(kRefused, fmt::format("Nothing is changed. The tenant {} takes some of the same "
                                         "clients.",
                                         rival));
  }
  return wanted;
}

// Other nodes may have other listeners, so a selector that seems to take nobody is not refused.
std::string describe_set(const Call& call, const tenancy::Definition& its) {
  const std::shared_ptr<const AccessState> state = call.host().access();
  std::string text = state->stored.is_suspended(its.name)
                         ? "The tenant is changed, and stays suspended."
                         : "The tenant is in force.";
  const auto is_taken = [&](const ListenerFacts& one) {
    return access::fits_pattern(one.name, its.listener);
  };
  if (std::ranges::none_of(call.host().listeners(), is_taken) && !its.listener.empty()) {
    text += " Warning: no listener of this node has the name that `listener` asks for.";
  }
  if (its.user.find('*') < its.user.size() - 1) {
    text += " Warning: a * in `user` is an ordinary character, unless it is the last.";
  }
  if (!state->tenants->options().required) {
    text +=
        " Warning: tenants.required is off, so a client without a tenant sees its topics, as far "
        "as the rules allow.";
  }
  return text;
}

Outcome<Done> set_tenant(const Call& call) {
  const auto name = tenant_name_of(call);
  Outcome<void> allowed = name ? call.require(membership::Feature::kTenants) : fail(name.error());
  allowed = allowed ? require_not_in_file(call, *name, "Change it there.") : allowed;
  const std::shared_ptr<const tenancy::Tenants> tenants = call.host().access()->tenants;
  const auto definition =
      allowed ? definition_to_set(call, *name, *tenants) : fail(allowed.error());
  if (!definition) {
    return fail(definition.error());
  }
  return store_tenant(call, *definition, tenancy::State::kActive, describe_set(call, *definition));
}

template <bool Suspends>
Outcome<Done> change_suspension(const Call& call) {
  const std::string name = call.text("name");
  const std::shared_ptr<const AccessState> access = call.host().access();
  const tenancy::Tenant* tenant = access->tenants->find(name);
  if (tenant == nullptr) {
    return problem(kNotFound, std::string(kNoSuchTenant));
  }
  if (tenant->state >= tenancy::State::kRemoving) {
    return problem(kRefused, "Nothing is changed. The tenant is removed.");
  }
  if (const auto allowed = call.require(membership::Feature::kTenants); !allowed) {
    return fail(allowed.error());
  }
  if (Suspends) {
    return store_record(call, kSuspensionRecord, name, "",
                        {"The tenant is suspended, and its clients are disconnected."});
  }
  return access->stored.is_suspended(name)
             ? store_record(call, kSuspensionRecord, name, std::nullopt, {"The tenant is active."})
             : Done{"The tenant is active."};
}

constexpr Parameter kTenantNameParameter{
    .name = "name", .help = "The name of the tenant", .is_required = true, .max = 256};
constexpr Parameter kMountParameter{
    .name = "mount", .help = "The prefix of its topics; else tenants/NAME/", .max = 1'024};

constexpr Parameter quota_parameter(std::string_view name, std::string_view help,
                                    std::uint64_t max = tenancy::kCountMax) {
  return {.name = name, .type = Parameter::Type::kNumber, .help = help, .max = max};
}

Route route_to_set_tenant() {
  return {
      .method = "PUT",
      .path = "tenants/{name}",
      .role = Role::kAll,
      .command = "tenants set",
      .summary = "Add a tenant on all nodes, or replace its selectors and quotas",
      .parameters = {kTenantNameParameter,
                     {.name = "user",
                      .help = "Takes this user, or all with a prefix such as acme-*",
                      .max = 256},
                     {.name = "role", .help = "Takes the clients with this role", .max = 256},
                     {.name = "listener",
                      .help = "Takes the clients of this listener, or of a prefix with *",
                      .max = 256},
                     kMountParameter,
                     quota_parameter("connections_max",
                                     "The most connected clients in the cluster"),
                     quota_parameter("sessions_max", "The most persistent sessions in the cluster"),
                     quota_parameter("retained_bytes_max", "The most bytes of retained messages",
                                     tenancy::kRetainedBytesMax),
                     quota_parameter("messages_per_second", "The rate of publishes in the cluster"),
                     quota_parameter("bytes_per_second", "The rate of their bytes",
                                     tenancy::kBytesPerSecondMax),
                     {"only_new", Parameter::Type::kFlag, "Refuse if a tenant has this name"}},
      .handler = &kHandler<set_tenant>};
}

}  // namespace

std::vector<Route> tenant_routes() {
  return {
      {.method = "GET",
       .path = "tenants",
       .command = "tenants list",
       .summary = "List the tenants, with what they use",
       .parameters = {{.name = "search", .help = "Only names that contain this text"},
                      kLimitParameter,
                      kCursorParameter},
       .columns = "name state mount use.connections quotas.connections_max use.sessions "
                  "quotas.sessions_max use.retained_bytes quotas.retained_bytes_max",
       .handler = &kHandler<list_tenants>},
      {.method = "GET",
       .path = "tenants/{name}",
       .command = "tenants show",
       .summary = "Show a tenant, its quotas, and what it uses",
       .parameters = {kTenantNameParameter},
       .handler = &kHandler<show_tenant>},
      route_to_set_tenant(),
      {.method = "POST",
       .path = "tenants/{name}/suspend",
       .role = Role::kSteer,
       .command = "tenants suspend",
       .summary = "Disconnect the clients of a tenant and keep them out; its data stays",
       .parameters = {kTenantNameParameter},
       .handler = &kHandler<change_suspension<true>>},
      {.method = "POST",
       .path = "tenants/{name}/resume",
       .role = Role::kSteer,
       .command = "tenants resume",
       .summary = "Let the clients of a suspended tenant in again",
       .parameters = {kTenantNameParameter},
       .handler = &kHandler<change_suspension<false>>},
      {.method = "DELETE",
       .path = "tenants/{name}",
       .role = Role::kAll,
       .command = "tenants remove",
       .summary = "Erase a tenant's sessions, and its retained and delayed messages",
       .parameters = {kTenantNameParameter,
                      {.name = "mount",
                       .help = "The mount of a tenant that has left its file; else tenants/NAME/",
                       .max = kMountParameter.max},
                      {"forget", Parameter::Type::kFlag,
                       "No longer keep out the clients that its selectors take"},
                      kCursorParameter},
       .handler = &kHandler<remove_tenant>},
  };
}

}  // namespace godwit::admin
