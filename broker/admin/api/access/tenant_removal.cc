#include "broker/admin/api/access/tenant_removal.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "broker/admin/api/access/tenant_records.h"
#include "broker/admin/api/cluster/shard_reader.h"
#include "broker/admin/api/routes/retained_routes.h"

namespace godwit::admin {

struct RemovalCursor {
  // The first look has found so many sessions and delayed messages.
  std::uint64_t sessions = 0;
  std::uint64_t delayed = 0;
  std::uint64_t retained = 0;  // So many are deleted.
  std::uint32_t stalls = 0;    // So many requests in a row have erased nothing.
  std::vector<std::uint64_t> groups;
};
GODWIT_FIELDS(RemovalCursor, sessions, delayed, retained, stalls, groups);

namespace {

constexpr Duration kRemovalTime = kChangeTime / 2;
// A shard ends the sessions of a node that has died within its lease, which is far less than this.
constexpr std::uint32_t kStallsMax = 10;

// Another request may have finished the removal, and a new tenant may have the name by now.
Outcome<void> require_removing(const Call& call, const std::string& name) {
  const std::shared_ptr<const tenancy::Tenants> tenants = call.host().access()->tenants;
  if (const tenancy::Tenant* its = tenants->find(name);
      its == nullptr || its->state != tenancy::State::kRemoving) {
    return problem(kGone, "Another request has finished this removal.");
  }
  return {};
}

class Eraser {
 public:
  Eraser(const Call& call, const tenancy::Definition& tenant, RemovalCursor cursor)
      : call_(call),
        question_{tenant.name, tenant.root()},
        cursor_(std::move(cursor)),
        groups_(cursor_.groups.begin(), cursor_.groups.end()) {}

  // Returns true if nothing is left, and false if the time has run out.
  Outcome<bool> run() {
    std::optional<std::uint64_t> left_at_first;
    const std::uint64_t retained_at_first = cursor_.retained;
    do {
      // Each round begins behind all that was acknowledged before, also to a client just expelled.
      if (const auto current = catch_up(); !current) {
        return fail(current.error());
      }
      const std::uint64_t retained_before = cursor_.retained;
      const auto has_swept = sweep_shards();
      const auto has_passed = has_swept ? delete_retained() : fail(has_swept.error());
      if (!has_passed) {
        return fail(has_passed.error());
      }
      if (left() == 0 && *has_passed && cursor_.retained == retained_before) {
        return true;
      }
      left_at_first = left_at_first.value_or(left());
    } while (call_.visits().pause(until_));
    const bool has_stalled = left() >= *left_at_first && cursor_.retained == retained_at_first;
    cursor_.stalls = has_stalled ? cursor_.stalls + 1 : 0;
    return false;
  }

  // Returns a time of the shards that lies behind all messages so far, and before all later ones.
  Outcome<std::uint64_t> find_end() {
    Outcome<void> swept = catch_up();
    swept = swept ? sweep_shards() : swept;
    const std::uint64_t end = found_.last_entry_milliseconds;
    while (swept && found_.now_milliseconds <= end) {
      swept = call_.visits().pause(until_ + kAnswerTime)
                  ? sweep_shards()
                  : problem(kUnavailable, "The clocks of the shards are far apart.");
    }
    swept = swept ? require_removing(call_, question_.tenant) : swept;
    return swept ? Outcome<std::uint64_t>(end) : fail(swept.error());
  }

  [[nodiscard]] TenantRemoval report() const {
    return {.sessions = cursor_.sessions - found_.sessions,
            .retained = cursor_.retained,
            .delayed = cursor_.delayed - found_.delayed};
  }
  [[nodiscard]] bool is_stuck() const { return cursor_.stalls >= kStallsMax; }
  [[nodiscard]] std::string what_is_left() const {
    return fmt::format("{} sessions, {} groups, {} wills and {} delayed messages are left.",
                       found_.sessions, groups_.size(), found_.wills, found_.delayed);
  }
  [[nodiscard]] std::string cursor() const {
    // A group ends a moment after its last member, so only a few are ever left.
    constexpr std::size_t kGroupsMax = 64;
    RemovalCursor next = cursor_;
    next.groups.assign(groups_.begin(), groups_.end());
    next.groups.resize(std::min(groups_.size(), kGroupsMax));
    return cursor_for(next);
  }

 private:
  [[nodiscard]] std::uint64_t left() const {
    return found_.sessions + found_.delayed + found_.wills + groups_.size();
  }

  Outcome<void> catch_up() {
    const auto current = call_.visits().catch_up(until_ + kAnswerTime);
    return current ? require_removing(call_, question_.tenant) : current;
  }

  Outcome<void> sweep_shards() {
    found_ = {};
    found_.now_milliseconds = UINT64_MAX;
    ShardReader shards(call_, true);
    for (std::uint16_t shard = 0; shard < call_.host().shape().shard_count; ++shard) {
      const auto remains = shards.ask(shard, question_);
      if (!remains) {
        return fail(remains.error());
      }
      erase(ShardId(shard), *remains);
    }
    cursor_.sessions = std::max(cursor_.sessions, found_.sessions);
    cursor_.delayed = std::max(cursor_.delayed, found_.delayed);
    return forget_ended_groups(shards);
  }

  // A command may be lost. The next round finds what is left, and asks again.
  void erase(ShardId shard, const TenantRemains& remains) {
    found_.sessions += remains.sessions;
    found_.delayed += remains.delayed;
    found_.wills += remains.wills;
    found_.last_entry_milliseconds =
        std::max(found_.last_entry_milliseconds, remains.last_entry_milliseconds);
    found_.now_milliseconds = std::min(found_.now_milliseconds, remains.now_milliseconds);
    for (const std::string& filter : remains.groups) {
      groups_.insert(call_.visits().hash_of(filter));
    }
    const Instant until = call_.host().now() + kChangeTime;
    for (const SessionEpoch& by : remains.absent) {
      call_.host().request(shard, records::Purge{.by = by.owned(), .ends_session = true}, until);
    }
    for (const std::uint64_t number : remains.delayed_numbers) {
      call_.host().request(
          shard, records::WillFire{.will = records::WillNumber(number), .cancels = true}, until);
    }
  }

  // Keeps the groups that still exist, in any of their parts.
  Outcome<void> forget_ended_groups(ShardReader& shards) {
    const std::uint16_t shard_count = call_.host().shape().shard_count;
    std::map<ShardId, std::pair<WaitingQuestion, std::vector<std::uint64_t>>> by_shard;
    for (const std::uint64_t group : groups_) {
      for (std::uint8_t index = 0; index < mqtt::kPartsMax; ++index) {
        const records::GroupId part = records::part_of(records::GroupId(group), index);
        auto& [question, wholes] = by_shard[records::shard_of(part, shard_count)];
        question.groups.push_back(part.value());
        wholes.push_back(group);
      }
    }
    std::set<std::uint64_t> kept;
    for (const auto& [shard, asked] : by_shard) {
      const auto waiting = shards.ask(shard.value(), asked.first);
      if (!waiting) {
        return fail(waiting.error());
      }
      for (std::size_t at = 0; at < std::min(waiting->size(), asked.second.size()); ++at) {
        if ((*waiting)[at].bytes_max != 0 || (*waiting)[at].messages != 0) {
          kept.insert(asked.second[at]);
        }
      }
    }
    groups_ = std::move(kept);
    return {};
  }

  // Returns true if it has passed over all retained messages below the root.
  Outcome<bool> delete_retained() {
    constexpr std::size_t kBatch = 256;
    RetainedCursor at{call_.host().shape().front_count};
    while (at.front < at.fronts && call_.host().now() < until_) {
      const auto found = read_retained(call_, {question_.root + "+/#", kBatch}, at);
      if (!found) {
        return fail(found.error());
      }
      std::vector<Publication> removals;
      for (const session::MessageFacts& one : *found) {
        removals.push_back({.topic = one.topic, .retain = true});
      }
      if (const auto published = publish_all(call_, TenantId(), removals); !published) {
        return fail(published.error());
      }
      cursor_.retained += removals.size();
    }
    return at.front >= at.fronts;
  }

  const Call& call_;
  const RemainsQuestion question_;
  const Instant until_ = call_.host().now() + kRemovalTime;
  RemovalCursor cursor_;
  std::set<std::uint64_t> groups_;
  TenantRemains found_;  // It has the sums of the last sweep.
};

// Returns the tenant as the removal finds it. One that has left its file has only a name and a
// mount.
Outcome<tenancy::Tenant> tenant_to_remove(const Call& call, const std::string& name) {
  const std::shared_ptr<const tenancy::Tenants> tenants = call.host().access()->tenants;
  const tenancy::Tenant* known = tenants->find(name);
  if (known != nullptr && known->state != tenancy::State::kRemoved) {
    if (call.has("mount") && call.text("mount") != known->definition.full_mount()) {
      return problem(kInvalid, fmt::format("The mount of this tenant is {}. Leave `mount` out.",
                                           known->definition.full_mount()));
    }
    return *known;
  }
  if (known != nullptr && !call.has("mount") && call.flag("forget")) {
    return *known;
  }
  tenancy::Tenant tenant{known != nullptr ? known->definition : tenancy::Definition{name}};
  tenant.definition.mount = call.has("mount") ? call.text("mount") : tenant.definition.mount;
  return after(check_mount(tenant.definition, *tenants), tenant);
}

std::vector<std::string> remains_of(const tenancy::Definition& tenant) {
  return {
      "its users, rules and bans",
      fmt::format("its messages in histories, below {}, until they expire; no tenant can read "
                  "them",
                  tenant.root()),
      "its messages in the queues of connectors and of clients without a tenant, and dead letters",
      "backups, and what connectors have delivered"};
}

// Stores that the tenant is gone. The end comes first, because it must never be missing.
Outcome<Done> conclude_removal(const Call& call, const tenancy::Definition& tenant,
                               std::optional<std::uint64_t> end) {
  Outcome<Done> done = Done();
  if (end) {
    done = store_record(call, kFormerRecord, tenant.root(), std::to_string(*end), {});
  }
  if (done && call.host().access()->stored.is_suspended(tenant.name)) {
    done = store_record(call, kSuspensionRecord, tenant.name, std::nullopt, {});
  }
  if (!done) {
    return done;
  }
  if (call.flag("forget") || !tenant.has_selector()) {
    return store_record(call, kTenantRecord, tenant.name, std::nullopt, {});
  }
  return store_tenant(call, tenant, tenancy::State::kRemoved,
                      "The clients of its selectors stay out.");
}

std::unexpected<Problem> interrupted(const Problem& cause) {
  if (cause.kind.status == kGone.status) {
    return fail(cause);
  }
  return problem(kUnconfirmed,
                 "The tenant's clients are refused, but its removal is not finished. Repeat the "
                 "request. " +
                     cause.detail);
}

}  // namespace

Outcome<TenantRemoval> remove_tenant(const Call& call) {
  const auto name = tenant_name_of(call);
  auto cursor = name ? call.cursor_as<RemovalCursor>() : fail(name.error());
  Outcome<void> allowed =
      cursor ? call.require(membership::Feature::kTenants) : fail(cursor.error());
  allowed =
      allowed ? require_not_in_file(call, *name, "Delete its table and reload first.") : allowed;
  allowed = allowed && call.has("cursor") ? require_removing(call, *name) : allowed;
  const auto tenant = allowed ? tenant_to_remove(call, *name) : fail(allowed.error());
  if (!tenant) {
    return fail(tenant.error());
  }
  const bool is_known = call.host().access()->tenants->find(*name) != nullptr;
  TenantRemoval removal;
  std::optional<std::uint64_t> end;
  if (tenant->state != tenancy::State::kRemoved) {
    if (const auto begun = store_tenant(call, tenant->definition, tenancy::State::kRemoving, {});
        !begun) {
      return fail(begun.error());
    }
    Eraser eraser(call, tenant->definition, *std::move(cursor));
    const auto is_done = eraser.run();
    if (!is_done || eraser.is_stuck()) {
      return interrupted(is_done ? Problem{kUnconfirmed, eraser.what_is_left()} : is_done.error());
    }
    removal = eraser.report();
    if (!*is_done) {
      removal.message = fmt::format("{} retained messages are erased so far. {}", removal.retained,
                                    eraser.what_is_left());
      removal.next = eraser.cursor();
      return removal;
    }
    const auto found = eraser.find_end();
    if (!found) {
      return interrupted(found.error());
    }
    end = *found;
  }
  auto done = conclude_removal(call, tenant->definition, end);
  if (!done) {
    return interrupted(done.error());
  }
  removal.message = "No tenant has this name, and there was nothing to erase.";
  if (is_known || removal.sessions + removal.retained + removal.delayed > 0) {
    removal.message = fmt::format(
        "The tenant is removed, with {} sessions, {} retained and {} delayed messages.{}{}",
        removal.sessions, removal.retained, removal.delayed, done->message.empty() ? "" : " ",
        done->message);
    removal.remains = remains_of(tenant->definition);
  }
  removal.missing = std::move(done->missing);
  return removal;
}

}  // namespace godwit::admin
