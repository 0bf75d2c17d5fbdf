#include "broker/admin/api/access/tenant_records.h"

#include <fmt/format.h>

#include <utility>

namespace godwit::admin {

Outcome<std::string> tenant_name_of(const Call& call) {
  const tenancy::Definition named{call.text("name")};
  if (const auto flaw = tenancy::flaw_of(named)) {
    return problem(kInvalid, fmt::format("`name` {}.", flaw->text));
  }
  return named.name;
}

Outcome<void> require_not_in_file(const Call& call, const std::string& name,
                                  std::string_view advice) {
  for (const auto& [node, reply] : call.ask(TenantsQuestion{{name}}).replies) {
    if (!reply.empty() && reply.front().is_in_file) {
      return problem(
          kRefused,
          fmt::format("Nothing is changed. The file of node {} has this tenant. {}", node, advice));
    }
  }
  return {};
}

Outcome<void> check_mount(const tenancy::Definition& definition, const tenancy::Tenants& tenants) {
  if (const auto flaw = tenancy::flaw_of(definition)) {
    return problem(kInvalid, fmt::format("`{}` {}.", flaw->option, flaw->text));
  }
  if (const auto nested = tenants.nested_with(definition); !nested.empty()) {
    return problem(kRefused, fmt::format("Nothing is changed. The mount {} is nested with that of "
                                         "the tenant {}.",
                                         definition.full_mount(), nested.front()));
  }
  return {};
}

Outcome<Done> store_tenant(const Call& call, const tenancy::Definition& definition,
                           tenancy::State state, std::string message) {
  const TenantRecord record{definition.user,     definition.role,
                            definition.listener, definition.full_mount(),
                            definition.quotas,   std::string(name_of(state))};
  return store_record(call, kTenantRecord, definition.name, text_of(json_of(record)),
                      {std::move(message)});
}

}  // namespace godwit::admin
