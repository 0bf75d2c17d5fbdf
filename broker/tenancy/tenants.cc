#include "broker/tenancy/tenants.h"

#include <algorithm>
#include <array>
#include <utility>

namespace godwit::tenancy {
namespace {

using mqtt::ReasonCode;

constexpr char kUserKind = 'u';
constexpr char kRoleKind = 'r';
constexpr char kListenerKind = 'l';

std::string selector_key_of(const Definition& its) {
  if (!its.user.empty()) {
    return kUserKind + its.user;
  }
  return !its.role.empty() ? kRoleKind + its.role : kListenerKind + its.listener;
}

bool is_prefix_key(std::string_view key) { return key.front() != kRoleKind && key.ends_with('*'); }

std::string entry_of(std::string_view key, std::string_view name) {
  return std::string(key).append(1, '\0').append(name);
}

// Visits the names of the entries that begin so, until `visit` returns false.
void scan_entries(const PackedMap& entries, const std::string& start,
                  const std::function<bool(std::string_view name)>& visit) {
  entries.scan(start, [&](std::string_view entry, std::string_view /*value*/) {
    return entry.starts_with(start) && visit(entry.substr(entry.rfind('\0') + 1));
  });
}

bool takes_client(const Definition& its, const access::Principal& who, std::string_view listener) {
  return access::fits_pattern(who.user_name.view(), its.user) &&
         access::fits_pattern(listener, its.listener) &&
         (its.role.empty() || (!who.grant.empty() && who.grant->has_role(its.role)));
}

bool patterns_meet(std::string_view one, std::string_view other) {
  const auto covers = [](std::string_view outer, std::string_view inner) {
    return outer.ends_with('*') && inner.starts_with(outer.substr(0, outer.size() - 1));
  };
  return one == other || one.empty() || other.empty() || covers(one, other) || covers(other, one);
}

std::unexpected<Refusal> not_authorized(std::string_view explanation, std::string cause) {
  return fail(Refusal{ReasonCode::kNotAuthorized, explanation, std::move(cause)});
}

}  // namespace

std::string_view name_of(State state) {
  constexpr std::array<std::string_view, 4> kNames{"active", "suspended", "removing", "removed"};
  return kNames.at(static_cast<std::size_t>(state));
}

// --- changes -------------------------------------------------------------------------------------

Tenants Tenants::next_edition() const {
  Tenants next = *this;
  next.edition_ = Edition{static_cast<std::uint64_t>(edition_) + 1};
  return next;
}

void Tenants::set(Tenant tenant) {
  const Tenant* former = find(tenant.definition.name);
  tenant.account = former != nullptr ? former->account : std::make_shared<Account>();
  tenant.root = tenant.definition.root();
  const auto shared = std::make_shared<const Tenant>(std::move(tenant));
  const std::string& name = shared->definition.name;
  erase(name);
  by_name_.change(name, edition_) = shared;
  names_.set(name);
  if (shared->definition.quotas.need_other_nodes() && shared->state != State::kRemoved) {
    counted_.change(name, edition_) = shared;
  }
  index(shared, true);
}

void Tenants::erase(std::string_view name) {
  if (const SharedTenant* found = by_name_.find(name)) {
    const SharedTenant tenant = *found;
    index(tenant, false);
    by_name_.erase(name, edition_);
    counted_.erase(name, edition_);
    names_.erase(name);
  }
}

void Tenants::index(const SharedTenant& tenant, bool adds) {
  const Definition& its = tenant->definition;
  const std::string key = selector_key_of(its);
  if (its.has_selector()) {
    std::vector<SharedTenant>& listed = by_selector_.change(key, edition_);
    if (adds) {
      listed.push_back(tenant);
    } else if (std::erase(listed, tenant); listed.empty()) {
      by_selector_.erase(key, edition_);
    }
    if (const std::pair size(key.front(), key.size() - 2); is_prefix_key(key)) {
      if (adds) {
        ++prefixes_[size];
      } else if (--prefixes_.at(size) == 0) {
        prefixes_.erase(size);
      }
    }
  }
  if (tenant->state == State::kRemoved) {
    return;
  }
  for (const std::string& other : nested_with(its)) {
    count_nesting(other, adds);
    count_nesting(its.name, adds);
  }
  for (const auto& [map, first] : {std::pair(&roots_, &tenant->root), {&selectors_, &key}}) {
    const std::string entry = entry_of(*first, its.name);
    static_cast<void>(adds ? map->set(entry) : map->erase(entry));
  }
}

void Tenants::count_nesting(const std::string& name, bool adds) {
  std::size_t& count = nestings_.change(name, edition_);
  count = adds ? count + 1 : count - 1;
  if (count == 0) {
    nestings_.erase(name, edition_);
  }
}

void Tenants::set_former(std::string_view root, std::uint64_t milliseconds) {
  std::uint64_t& kept = formers_.change(root, edition_);
  kept = std::max(kept, milliseconds);
}

// --- questions -----------------------------------------------------------------------------------

const Tenant* Tenants::find(std::string_view name) const {
  const SharedTenant* found = by_name_.find(name);
  return found == nullptr ? nullptr : found->get();
}

void Tenants::scan(std::string_view after, const std::function<bool(const Tenant&)>& visit) const {
  names_.scan(std::string(after) + '\0', [&](std::string_view name, std::string_view /*value*/) {
    return visit(*find(name));
  });
}

void Tenants::for_each_counted(const std::function<void(const Tenant&)>& visit) const {
  counted_.any_of([&](std::string_view /*name*/, const SharedTenant& one) {
    visit(*one);
    return false;
  });
}

std::vector<std::string> Tenants::nested_with(const Definition& definition) const {
  std::vector<std::string> names;
  const auto add = [&](std::string_view name) {
    if (name != definition.name) {
      names.emplace_back(name);
    }
    return true;
  };
  const std::string root = definition.root();
  for (std::size_t slash = root.find('/'); slash + 1 < root.size();
       slash = root.find('/', slash + 1)) {
    scan_entries(roots_, entry_of(root.substr(0, slash + 1), {}), add);
  }
  scan_entries(roots_, root, add);
  return names;
}

std::string Tenants::rival_of(const Definition& definition) const {
  std::string rival;
  const auto look = [&](std::string_view name) {
    const Tenant& other = *find(name);
    const Definition& its = other.definition;
    if (name != definition.name && other.state != State::kRemoved &&
        (its.role == definition.role || its.role.empty() || definition.role.empty()) &&
        patterns_meet(its.user, definition.user) &&
        patterns_meet(its.listener, definition.listener)) {
      rival = name;
    }
    return rival.empty();
  };
  if (definition.has_selector()) {
    const std::string key = selector_key_of(definition);
    const std::string start = key.substr(0, key.size() - (is_prefix_key(key) ? 1 : 0));
    for_each_taking(key.front(), std::string_view(start).substr(1),
                    [&](const SharedTenant& one) { look(one->definition.name); });
    scan_entries(selectors_, is_prefix_key(key) ? start : entry_of(key, {}), look);
  }
  return rival;
}

std::uint64_t Tenants::hidden_until(std::string_view topic) const {
  std::uint64_t until = 0;
  for (std::size_t slash = formers_.empty() ? kMountBytesMax : topic.find('/');
       slash < kMountBytesMax; slash = topic.find('/', slash + 1)) {
    if (const std::uint64_t* removed = formers_.find(topic.substr(0, slash + 1))) {
      until = std::max(until, *removed);
    }
  }
  return until;
}

// --- the choice ----------------------------------------------------------------------------------

void Tenants::for_each_taking(char kind, std::string_view value, const Visit& visit) const {
  std::string key = kind + std::string(value);
  const auto look = [&] {
    if (const auto* listed = by_selector_.find(key)) {
      std::ranges::for_each(*listed, visit);
    }
  };
  look();
  for (auto one = prefixes_.lower_bound({kind, 0});
       one != prefixes_.end() && one->first <= std::pair(kind, value.size()); ++one) {
    key.assign(1, kind).append(value.substr(0, one->first.second)).push_back('*');
    look();
  }
}

Result<SharedTenant, Refusal> Tenants::choose(const access::Principal& who,
                                              std::string_view listener) const {
  SharedTenant chosen;
  if (const auto* named = who.grant.empty() ? nullptr : who.grant->attribute(options_.attribute)) {
    const SharedTenant* found = by_name_.find(named->value);
    if (found == nullptr) {
      return not_authorized("the login names an unknown tenant",
                            is_tenant_name(named->value)
                                ? "the login names the unknown tenant " + named->value
                                : "the login names an unknown tenant, by a text that is no name");
    }
    chosen = *found;
  }
  SharedTenant second;
  SharedTenant removed;
  const Visit consider = [&](const SharedTenant& one) {
    if (one != chosen && takes_client(one->definition, who, listener)) {
      (one->state == State::kRemoved ? removed : chosen == nullptr ? chosen : second) = one;
    }
  };
  for_each_taking(kUserKind, who.user_name.view(), consider);
  for_each_taking(kListenerKind, listener, consider);
  for (std::size_t at = 0; !who.grant.empty() && at < who.grant->roles.size(); ++at) {
    for_each_taking(kRoleKind, who.grant->roles[at], consider);
  }
  if (second != nullptr) {
    return not_authorized("two tenants take this client", "the tenants " + chosen->definition.name +
                                                              " and " + second->definition.name +
                                                              " both take this client");
  }
  if (chosen != nullptr || removed != nullptr) {
    return checked(chosen != nullptr ? chosen : removed);
  }
  return without_tenant(who);
}

Result<SharedTenant, Refusal> Tenants::without_tenant(const access::Principal& who) const {
  const auto is_exempt = [&](const std::string& pattern) {
    return !pattern.empty() && access::fits_pattern(who.user_name.view(), pattern);
  };
  if (options_.required && std::ranges::none_of(options_.exempt_users, is_exempt)) {
    return not_authorized("no tenant takes this client",
                          "no tenant takes this client, and tenants.required is on");
  }
  return SharedTenant();
}

Result<SharedTenant, Refusal> Tenants::checked(const SharedTenant& tenant) const {
  const std::string& name = tenant->definition.name;
  if (tenant->state != State::kActive) {
    const bool is_suspended = tenant->state == State::kSuspended;
    return fail(Refusal{ReasonCode::kBanned,
                        is_suspended ? "the tenant is suspended" : "the tenant is removed",
                        "the tenant " + name + (is_suspended ? " is suspended" : " is removed")});
  }
  if (nestings_.find(name) != nullptr) {
    return not_authorized("the mount of the tenant is nested with that of another",
                          "the mounts of the tenants " + name + " and " +
                              nested_with(tenant->definition).front() + " are nested");
  }
  return tenant;
}

}  // namespace godwit::tenancy
