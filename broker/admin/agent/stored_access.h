// Users, rules, bans, connectors and tenants that an operator has set are retained messages under
// kOwnTenant, which no client has. StoredAccess is one node's copy of these records.
//
// A record's key is its kind and its name in hexadecimal digits, which is a valid topic and sorts
// as the name does. Its value is an AccessRecord as JSON. The class is a pure value that is copied
// in constant time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "broker/access/bans.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/passwords/stored_users.h"
#include "broker/access/rules/policy.h"
#include "broker/admin/json.h"
#include "broker/connector/control.h"
#include "broker/tenancy/tenants.h"

namespace godwit::admin {

inline constexpr std::string_view kUserRecord = "user";
inline constexpr std::string_view kRuleRecord = "rule";
inline constexpr std::string_view kBanRecord = "ban";
// A pause is a record of its own, so that it cannot undo a definition that is set at the same time.
inline constexpr std::string_view kConnectorRecord = "connector";
inline constexpr std::string_view kPauseRecord = "pause";
// The name of this record is a prefix of topics that a feature has taken for good.
inline constexpr std::string_view kPrefixRecord = "prefix";
inline constexpr std::string_view kTenantRecord = "tenant";
// A suspension is a record of its own, so that it also holds for the tenant of a file.
inline constexpr std::string_view kSuspensionRecord = "suspension";
// The name is the root of a removed tenant, and the text the time of the removal in milliseconds.
inline constexpr std::string_view kFormerRecord = "former";

struct AccessRecord {
  std::string name;  // The name of a ban is its kind, a colon, and who is banned.
  // This is the hash of a user, the line of a rule, the reason of a ban, or the options of a
  // connector. A user without a hash is removed, although the password file may have the name.
  std::string text;
  // A ban ends at this time in milliseconds since 1970, however late a node learns of it.
  std::optional<std::uint64_t> ends = {};
};

GODWIT_FIELDS(tenancy::Quotas, connections_max, sessions_max, retained_bytes_max,
              messages_per_second, bytes_per_second);

// This is the text of a record of the kind kTenantRecord. It is part of the store's format.
struct TenantRecord {
  std::string user;
  std::string role;
  std::string listener;
  std::string mount;
  tenancy::Quotas quotas;
  std::string state;  // It is "active", "removing" or "removed".
};
GODWIT_FIELDS(TenantRecord, user, role, listener, mount, quotas, state);

class StoredAccess {
 public:
  struct Entry {
    AccessRecord record;
    Instant deadline;
  };

  [[nodiscard]] static std::string key_of(std::string_view kind, std::string_view name);
  [[nodiscard]] static std::string value_of(const AccessRecord& record);
  [[nodiscard]] static std::string name_in(std::string_view key);

  // An empty or unreadable value removes the record.
  enum class Change : std::uint8_t { kNone, kSet, kRemoved };
  Change set(std::string_view key, std::string_view value, Instant now,
             std::uint64_t now_since_1970);
  void remove_expired(Instant now);

  [[nodiscard]] std::optional<Entry> find(std::string_view key) const;
  // Returns the first records of a kind whose names follow `after`. Users are listed by `users`.
  [[nodiscard]] std::vector<Entry> all(std::string_view kind, std::string_view after = {},
                                       std::size_t count_max = SIZE_MAX) const;
  [[nodiscard]] std::size_t count(std::string_view kind) const;
  [[nodiscard]] std::size_t size() const {
    return users_.size() + ban_records_.size() + rule_records_.size() + tenant_records_.size() +
           former_records_.size() + suspension_records_.size() + other_records_.size();
  }
  [[nodiscard]] bool reserves(std::string_view prefix) const {
    return find(key_of(kPrefixRecord, prefix)).has_value();
  }
  [[nodiscard]] const access::StoredUsers& users() const { return users_; }

  // Returns the rules with these keys, also the removed ones.
  [[nodiscard]] std::vector<access::StoredRule> rules(const PackedMap& keys) const;
  [[nodiscard]] std::vector<access::StoredRule> rules() const { return rules(rule_records_); }
  // Returns null if there are no bans.
  [[nodiscard]] std::shared_ptr<const access::Bans> bans() const;
  // Returns the connectors that are defined or paused by a record, by name.
  [[nodiscard]] std::vector<connector::Record> connectors() const;
  // A record that cannot be read gives a suspended tenant.
  [[nodiscard]] std::optional<tenancy::Tenant> tenant(std::string_view name) const;
  [[nodiscard]] bool is_suspended(std::string_view tenant) const {
    return find(key_of(kSuspensionRecord, tenant)).has_value();
  }

 private:
  // The argument is a kind or a key.
  [[nodiscard]] static PackedMap StoredAccess::* map_of(std::string_view key);
  void erase(std::string_view key);

  access::StoredUsers users_;
  access::Bans bans_;
  // These have the deadline and the value of each key.
  PackedMap ban_records_;
  PackedMap rule_records_;
  PackedMap tenant_records_;
  PackedMap suspension_records_;
  PackedMap former_records_;
  PackedMap other_records_;
  PackedMap deadlines_;  // Each key is a deadline and the key of its record.
};

// The users, rules, bans and tenants that are in force on a node.
struct AccessState {
  StoredAccess stored;
  std::shared_ptr<const access::PasswordFile> file_users;
  std::shared_ptr<const std::string> file_rules;  // It is null without a rules file.
  std::shared_ptr<const access::Policy> policy;
  std::shared_ptr<const access::Bans> bans;  // It may be null.
  bool ignores_user_names = false;           // Only a certificate makes a client a user.
  std::vector<tenancy::Definition> file_tenants = {};
  std::shared_ptr<const tenancy::Tenants> tenants = std::make_shared<const tenancy::Tenants>();

  // Returns null if the file has no such tenant.
  [[nodiscard]] const tenancy::Definition* file_tenant(std::string_view name) const;
  // Returns what the file and the records say together. A record wins, unless its tenant is
  // removed.
  [[nodiscard]] std::optional<tenancy::Tenant> tenant_to_apply(std::string_view name) const;
  // Returns an empty text for a user who is unknown or removed.
  [[nodiscard]] std::string hash_of(std::string_view user) const;
  [[nodiscard]] bool has_user(std::string_view name) const { return !hash_of(name).empty(); }
};

}  // namespace godwit::admin
