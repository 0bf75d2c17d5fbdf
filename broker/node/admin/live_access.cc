#include "broker/node/admin/live_access.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <set>
#include <utility>

#include "base/encoding/whole_number.h"
#include "base/os/clocks.h"
#include "broker/access/rules/rule_parser.h"
#include "broker/config/files/warnings.h"
#include "broker/front/connections/steering/steering.h"
#include "broker/front/delivery/gateway_port.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::node {
namespace {

admin::AccessState state_of_files(const config::Access& files, const config::Config& config) {
  return {.file_users = std::make_shared<const access::PasswordFile>(files.users),
          .file_rules = files.rules ? std::make_shared<const std::string>(*files.rules) : nullptr,
          .policy = files.policy,
          .file_tenants = config.tenants};
}

}  // namespace

LiveAccess::LiveAccess(const config::Access& files, const config::Config& config,
                       const Needs& needs)
    : needs_(needs),
      config_(config.access),
      tenant_options_(config.tenant_options),
      files_(state_of_files(files, config)),
      state_(std::make_shared<const admin::AccessState>(files_)) {}

void LiveAccess::connect(std::vector<net::IoMailbox*> fronts) {
  fronts_ = std::move(fronts);
  apply({.rules = true});
}

void LiveAccess::set_files(const config::Access& files, const config::Config& config) {
  const bool has_same_rules =
      files_.file_rules != nullptr ? *files_.file_rules == files.rules : !files.rules.has_value();
  access::PasswordFile::Hashes changed;
  std::ranges::set_symmetric_difference(files_.file_users->hashes(), files.users.hashes(),
                                        std::inserter(changed, changed.end()));
  for (const auto& [name, hash] : changed) {
    const std::lock_guard lock(mutex_);
    changed_users_.set(name);
    has_file_lost_users_ = has_file_lost_users_ || files.users.find(name) == nullptr;
  }
  of_file_ = config::make_authenticators(files.users, config.access, needs_.ports);
  files_ = state_of_files(files, config);
  config_ = config.access;
  tenant_options_ = config.tenant_options;
  apply({.users = true, .rules = !has_same_rules});
  warn_of(*state()->policy);  // The authenticators may have changed.
}

void LiveAccess::stored(std::string_view key, std::string_view value) {
  const std::lock_guard lock(mutex_);
  using enum admin::StoredAccess::Change;
  const auto change =
      records_.set(key, value, needs_.clock.now(), os::SystemWallClock().milliseconds_since_1970());
  if (change == kNone) {
    return;
  }
  if (key.starts_with(admin::kUserRecord)) {
    changes_.users = true;
    if (change == kRemoved || has_file_lost_users_) {
      changed_users_.set(admin::StoredAccess::name_in(key));
    }
  }
  if (key.starts_with(admin::kRuleRecord)) {
    changes_.rules = true;
    changed_rules_.set(key);
  }
  if (key.starts_with(admin::kTenantRecord) || key.starts_with(admin::kSuspensionRecord) ||
      key.starts_with(admin::kFormerRecord)) {
    changed_tenants_.set(key);
  }
  changes_.bans = changes_.bans || key.starts_with(admin::kBanRecord);
  if (!std::exchange(is_posted_, true)) {
    needs_.service.post([this] { apply({}); });
  }
}

std::shared_ptr<const admin::AccessState> LiveAccess::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

void LiveAccess::apply(Changes changes) {
  const std::shared_ptr<const admin::AccessState> before = state();
  auto now = std::make_shared<admin::AccessState>(files_);
  const bool has_new_file = changes.rules;
  PackedMap names;
  PackedMap rule_keys;
  PackedMap tenant_keys;
  {
    const std::lock_guard lock(mutex_);
    records_.remove_expired(needs_.clock.now());
    now->stored = records_;
    changes = {changes.users || changes_.users, changes.rules || changes_.rules,
               changes.bans || changes_.bans};
    changes_ = {};
    names = std::exchange(changed_users_, {});
    rule_keys = std::exchange(changed_rules_, {});
    tenant_keys = std::exchange(changed_tenants_, {});
    is_posted_ = false;
  }
  now->policy = before->policy;
  if (changes.rules) {
    now->policy = has_new_file ? with_rules(*files_.policy, now->stored.rules())
                               : with_rules(*before->policy, now->stored.rules(rule_keys));
  }
  const bool has_letters = presumes_letters_ || now->stored.reserves(mqtt::kDeadPrefix);
  if (has_letters != now->policy->has_dead_letters()) {
    now->policy = now->policy->with_dead_letters(has_letters);
  }
  changes.rules = changes.rules || has_letters != before->policy->has_dead_letters();
  now->bans = changes.bans ? now->stored.bans() : before->bans;
  // A tenant's user must not come before the tenant.
  apply_tenants(*before, *now, tenant_keys);
  if (changes.users) {
    apply_users(*before, *now, names);
  }
  now->ignores_user_names = needs_.logins.authenticators()->passwords.ignores_names();
  if (changes.rules && !is_incomplete_) {
    needs_.shards.post([policy = now->policy](auto& server) { server.set_policy(*policy); });
  }
  if (changes.rules) {
    on_fronts({[policy = now->policy](front::Front& front, front::Turn& turn) {
      front.set_policy(*policy, turn);
    }});
  }
  if (changes.users || changes.rules) {
    forget_gateway_logins();
  }
  if (changes.bans) {
    on_fronts({[bans = now->bans](front::Front& front, front::Turn& turn) {
      front.steering(turn).set_bans(bans);
      front.gateway_port().bans_changed();
    }});
  }
  const std::lock_guard lock(mutex_);
  state_ = std::move(now);
}

void LiveAccess::apply_tenants(const admin::AccessState& before, admin::AccessState& now,
                               const PackedMap& keys) {
  now.tenants = before.tenants;
  const auto lacks = [&](const tenancy::Definition& one) {
    return !before.tenants->find(one.name);
  };
  if (keys.empty() && before.file_tenants == now.file_tenants &&
      before.tenants->options() == tenant_options_ &&
      std::ranges::none_of(now.file_tenants, lacks)) {
    return;
  }
  auto tenants = std::make_shared<tenancy::Tenants>(before.tenants->next_edition());
  tenants->set_options(tenant_options_);
  std::set<std::string> names;
  keys.for_each([&](std::string_view key, std::string_view /*value*/) {
    if (!key.starts_with(admin::kFormerRecord)) {
      names.insert(admin::StoredAccess::name_in(key));
    } else if (const auto entry = now.stored.find(key)) {
      tenants->set_former(entry->record.name, whole_number(entry->record.text).value_or(0));
    }
  });
  for (const admin::AccessState* one : {&before, &std::as_const(now)}) {
    for (const tenancy::Definition& in_file : one->file_tenants) {
      names.insert(in_file.name);
    }
  }
  const auto changed = std::make_shared<std::vector<std::string>>();
  for (const std::string& name : names) {
    const tenancy::Tenant* former = before.tenants->find(name);
    if (auto tenant = now.tenant_to_apply(name); !tenant) {
      tenants->erase(name);
    } else if (former == nullptr || !former->is_like(*tenant)) {
      tenants->set(*std::move(tenant));
    } else {
      continue;
    }
    changed->push_back(name);
  }
  now.tenants = tenants;
  count_sessions(tenants);
  on_fronts({[in_use = tenants->is_in_use() ? tenants : nullptr, changed](front::Front& front,
                                                                          front::Turn& turn) {
    front.steering(turn).set_tenants(in_use, *changed);
    front.gateway_port().bans_changed();
  }});
}

void LiveAccess::count_sessions() {
  if (const auto tenants = state()->tenants; tenants->is_in_use()) {
    count_sessions(tenants);
  }
}

void LiveAccess::count_sessions(const std::shared_ptr<const tenancy::Tenants>& tenants) {
  needs_.shards.post([&census = needs_.logins.census(), tenants](auto& server) {
    census.look(server.shards(), tenants);
  });
}

// A user whom an operator removes is disconnected. A user who leaves the file is not.
void LiveAccess::apply_users(const admin::AccessState& before, const admin::AccessState& now,
                             const PackedMap& names) {
  access::PasswordFile::Hashes left;
  access::PasswordFile::Hashes came;
  std::vector<std::string> gone;
  std::shared_ptr<access::Bans> removed;
  names.for_each([&](std::string_view name, std::string_view /*value*/) {
    const bool was_stored = before.stored.users().find(name).has_value();
    const bool is_stored = now.stored.users().find(name).has_value();
    // Only the file counts here. A node that catches up learns of a stored removal long after it,
    // when the sessions may be those of the next user already.
    if (const std::string* in_file = before.file_users->find(name);
        in_file != nullptr && !is_stored && now.file_users->find(name) == nullptr) {
      left.emplace(name, *in_file);
    }
    const std::string former = before.hash_of(name);
    const std::string hash = now.hash_of(name);
    if (!hash.empty() && hash != former) {
      came.emplace(name, hash);
    }
    // A user who has left the file may still be connected when an operator removes the name.
    if (!hash.empty() || (former.empty() && (was_stored || !is_stored))) {
      return;
    }
    needs_.logins.note_removal(gone.emplace_back(name));
    if (was_stored || is_stored) {
      removed = removed != nullptr ? removed : std::make_shared<access::Bans>();
      removed->add(access::BanKind::kUser, gone.back(), kNever);
    }
  });
  if (!names.empty()) {
    needs_.shards.post([left = std::move(left), came = std::move(came)](auto& server) {
      server.shards().change_users(left, came);
    });
  }
  needs_.logins.replace(
      config::with_stored_users(of_file_, now.stored.users(), config_, needs_.ports));
  needs_.pool.replace(needs_.logins.authenticators());
  for (const std::string& name : gone) {
    needs_.pool.forget(name);
  }
  if (removed != nullptr) {
    on_fronts({[removed](front::Front& front, front::Turn& turn) {
      front.steering(turn).expel(*removed, "the user is removed");
    }});
  }
}

// Each thread takes its mail in order. In the first round the fronts pass the records on to
// `apply`, and in the second they take its results.
void LiveAccess::when_in_force(std::function<void()> then) {
  after_fronts([this, last = std::move(then)] { after_fronts(last); });
}

void LiveAccess::set_incomplete(bool is_incomplete) {
  is_incomplete_ = is_incomplete;
  needs_.shards.post([policy = is_incomplete ? access::Policy::allow_all() : state()->policy,
                      logins = &needs_.logins, is_incomplete](auto& server) {
    server.set_policy(*policy);
    server.use(logins, is_incomplete);
  });
}

void LiveAccess::presume_letters(bool are_in_use) {
  if (std::exchange(presumes_letters_, are_in_use) != are_in_use) {
    apply({});
  }
}

void LiveAccess::forget_gateway_logins() {
  on_fronts({[](front::Front& front, front::Turn&) { front.gateway_port().access_changed(); }});
}

std::shared_ptr<const access::Policy> LiveAccess::with_rules(
    const access::Policy& policy, const std::vector<access::StoredRule>& rules) {
  std::size_t doubts = 0;
  for (const access::StoredRule& rule : rules) {
    if (const auto doubt = access::doubt_about_rule(rule.line);
        !doubt.empty() && ++doubts <= config::kRuleWarningsMax) {
      needs_.ports.log.warn("rule_doubtful", {{"detail", "the stored rule " + rule.name + ": " +
                                                             std::string(doubt)}});
    }
  }
  auto changed = policy.with_stored(rules);
  warn_of(*changed);
  return changed;
}

void LiveAccess::warn_of(const access::Policy& policy) {
  const auto former = std::exchange(warnings_, config::attribute_warnings(policy, config_));
  for (const std::string& warning : warnings_) {
    if (std::ranges::count(former, warning) == 0) {
      needs_.ports.log.warn("rule_doubtful", {{"detail", warning}});
    }
  }
}

void LiveAccess::set_rates(const std::shared_ptr<const front::RatePlan>& rates) {
  on_fronts(
      {[rates](front::Front& front, front::Turn& turn) { front.steering(turn).set_rates(rates); }});
}

void LiveAccess::after_fronts(std::function<void()> then) {
  const auto left = std::make_shared<std::atomic<std::size_t>>(fronts_.size());
  on_fronts({[this, left, next = std::move(then)](front::Front&, front::Turn&) {
    if (--*left == 0) {
      needs_.service.post(next);
    }
  }});
}

void LiveAccess::on_fronts(const net::FrontCall& call) {
  for (net::IoMailbox* mailbox : fronts_) {
    mailbox->post_always(call);
  }
}

}  // namespace godwit::node
