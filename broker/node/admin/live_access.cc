#include "broker/node/admin/live_access.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <utility>

#include "base/os/clocks.h"
#include "broker/front/connections/steering/steering.h"
#include "broker/front/delivery/gateway_port.h"

namespace godwit::node {
namespace {

admin::AccessState state_of_files(const config::Access& files) {
  return {.file_users = std::make_shared<const access::PasswordFile>(files.users),
          .file_rules = files.rules ? std::make_shared<const std::string>(*files.rules) : nullptr,
          .policy = files.policy};
}

access::PasswordFile::Hashes users_only_in(const access::PasswordFile& one,
                                           const access::PasswordFile& other) {
  access::PasswordFile::Hashes users;
  std::ranges::set_difference(one.hashes(), other.hashes(), std::inserter(users, users.end()),
                              users.value_comp());
  return users;
}

}  // namespace

LiveAccess::LiveAccess(const config::Access& files, config::AccessConfig config, const Needs& needs)
    : needs_(needs),
      config_(std::move(config)),
      files_(state_of_files(files)),
      state_(std::make_shared<const admin::AccessState>(files_)) {}

void LiveAccess::connect(std::vector<net::IoMailbox*> fronts) {
  fronts_ = std::move(fronts);
  apply({});
}

void LiveAccess::set_files(const config::Access& files, const config::AccessConfig& config) {
  const bool has_same_rules =
      files_.file_rules != nullptr ? *files_.file_rules == files.rules : !files.rules.has_value();
  files_ = state_of_files(files);
  config_ = config;
  apply({.users = true, .rules = !has_same_rules});
}

void LiveAccess::stored(std::string_view key, std::string_view value) {
  const std::lock_guard lock(mutex_);
  records_.set(key, value, needs_.clock.now(), os::SystemWallClock().milliseconds_since_1970());
  changes_.users = changes_.users || key.starts_with(admin::kUserRecord);
  changes_.rules = changes_.rules || key.starts_with(admin::kRuleRecord);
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
  {
    const std::lock_guard lock(mutex_);
    records_.remove_expired(needs_.clock.now());
    now->stored = records_;
    changes = {changes.users || changes_.users, changes.rules || changes_.rules,
               changes.bans || changes_.bans};
    changes_ = {};
    is_posted_ = false;
  }
  now->ignores_user_names =
      config::anonymous_of(config_, !now->stored.all(admin::kUserRecord).empty()) ==
      access::Anonymous::kEverybody;
  now->policy = changes.rules ? now->stored.rules_before(files_.policy) : before->policy;
  now->bans = changes.bans ? now->stored.bans() : before->bans;
  if (changes.users) {
    apply_users(*before, *now);
  }
  if (changes.rules && !is_incomplete_) {
    needs_.shards.post([policy = now->policy](auto& server) { server.set_policy(*policy); });
  }
  if (changes.rules) {
    on_fronts({[policy = now->policy](front::Front& front, front::Turn& turn) {
      front.set_policy(*policy, turn);
    }});
  }
  if (changes.users || changes.rules) {
    on_fronts({[](front::Front& front, front::Turn&) { front.gateway_port().access_changed(); }});
  }
  if (changes.bans) {
    on_fronts({[bans = now->bans](front::Front& front, front::Turn& turn) {
      front.steering(turn).set_bans(bans);
    }});
  }
  const std::lock_guard lock(mutex_);
  state_ = std::move(now);
}

// A user whom an operator removes is disconnected. A user who leaves the file is not.
void LiveAccess::apply_users(const admin::AccessState& before, const admin::AccessState& now) {
  const access::PasswordFile users = now.stored.users_over(*now.file_users);
  const auto former = needs_.logins.authenticators();
  // Only the file counts here. A node that catches up learns of a stored removal long after it,
  // when the sessions may be those of the next user already.
  auto left = users_only_in(*before.file_users, *now.file_users);
  std::erase_if(left, [&](const auto& one) {
    return now.stored.find(admin::StoredAccess::key_of(admin::kUserRecord, one.first)) != nullptr;
  });
  access::PasswordFile::Hashes came;
  std::ranges::set_difference(users.hashes(), former->passwords.users().hashes(),
                              std::inserter(came, came.end()));
  for (const auto& [name, hash] : users_only_in(former->passwords.users(), users)) {
    needs_.logins.note_removal(name);
  }
  needs_.shards.post([left = std::move(left), came = std::move(came)](auto& server) {
    server.shards().change_users(left, came);
  });
  needs_.logins.replace(config::make_authenticators(users, config_, needs_.ports,
                                                    !now.stored.all(admin::kUserRecord).empty()));
  needs_.pool.replace(needs_.logins.authenticators());
  std::shared_ptr<access::Bans> removed;
  for (const admin::AccessState* state : {&before, &now}) {
    for (const auto& [key, entry] : state->stored.all(admin::kUserRecord)) {
      const std::string& name = entry.record.name;
      // A user who has left the file may still be connected when an operator removes the name.
      const bool was_there = before.has_user(name) || before.stored.find(key) == nullptr;
      if (was_there && !now.has_user(name)) {
        needs_.logins.note_removal(name);
        removed = removed != nullptr ? removed : std::make_shared<access::Bans>();
        removed->add(access::BanKind::kUser, name, kNever);
      }
    }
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
