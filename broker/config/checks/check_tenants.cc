#include "broker/config/checks/check_tenants.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/access/permission.h"
#include "broker/config/listener_kind.h"
#include "broker/tenancy/tenants.h"

namespace godwit::config {

void check_tenants(const Config& config, const Origins& origins, Problems& problems) {
  const auto report = [&](std::string_view option, std::size_t at, std::string_view text) {
    problems.push_back(Error{fmt::format("{}: {}", origins.place(option, at), text)});
  };
  const tenancy::Options& options = config.tenant_options;
  if (!options.attribute.empty() && !access::is_attribute_name(options.attribute)) {
    report("tenants.attribute", 0,
           "must have 1 to 64 of the characters a-z A-Z 0-9 _ - and the dot");
  }
  if (!options.exempt_users.empty() && !options.required) {
    report("tenants.exempt_users", 0, "has no effect unless tenants.required is on");
  }
  const std::vector<std::string> listeners = listener_names(config.listeners);
  tenancy::Tenants earlier;
  for (std::size_t at = 0; at < config.tenants.size(); ++at) {
    const tenancy::Definition& its = config.tenants[at];
    const auto takes = [&](const std::string& name) {
      return access::fits_pattern(name, its.listener);
    };
    if (const auto flaw = tenancy::flaw_of(its)) {
      report(fmt::format("tenant.{}", flaw->option), at, flaw->text);
      continue;
    }
    if (earlier.find(its.name) != nullptr) {
      report("tenant.name", at, "an earlier table has this name");
    } else if (const auto nested = earlier.nested_with(its); !nested.empty()) {
      report("tenant.mount", at,
             fmt::format("is nested with the mount of the tenant {}", nested.front()));
    } else if (const std::string rival = earlier.rival_of(its); !rival.empty()) {
      report("tenant.name", at, fmt::format("takes some of the clients of the tenant {}", rival));
    } else if (!its.has_selector() && options.attribute.empty()) {
      report("tenant.name", at,
             "takes no client; name a user, a role or a listener, or set tenants.attribute");
    } else if (std::ranges::none_of(listeners, takes) && !its.listener.empty()) {
      report("tenant.listener", at,
             fmt::format("names no listener; there are {}", fmt::join(listeners, ", ")));
    }
    earlier.set({its});
  }
}

}  // namespace godwit::config
