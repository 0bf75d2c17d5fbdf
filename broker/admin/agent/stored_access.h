// Users, rules, bans and connectors that an operator has set are records of the broker's own tenant
// (kOwnTenant). StoredAccess is one node's copy of them.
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
#include "broker/connector/control.h"

namespace godwit::admin {

inline constexpr std::string_view kUserRecord = "user";
inline constexpr std::string_view kRuleRecord = "rule";
inline constexpr std::string_view kBanRecord = "ban";
// A pause is a record of its own, so that it cannot undo a definition that is set at the same time.
inline constexpr std::string_view kConnectorRecord = "connector";
inline constexpr std::string_view kPauseRecord = "pause";
// The name of this record is a prefix of topics that a feature has taken for good.
inline constexpr std::string_view kPrefixRecord = "prefix";

struct AccessRecord {
  std::string name;  // The name of a ban is its kind, a colon, and who is banned.
  // This is the hash of a user, the line of a rule, the reason of a ban, or the options of a
  // connector. A user without a hash is removed, although the password file may have the name.
  std::string text;
  // A ban ends at this time in milliseconds since 1970, however late a node learns of it.
  std::optional<std::uint64_t> ends = {};
};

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
    return users_.size() + ban_records_.size() + rule_records_.size() + other_records_.size();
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

 private:
  // The argument is a kind or a key.
  [[nodiscard]] static PackedMap StoredAccess::*map_of(std::string_view key);
  void erase(std::string_view key);

  access::StoredUsers users_;
  access::Bans bans_;
  // These have the deadline and the value of each key.
  PackedMap ban_records_;
  PackedMap rule_records_;
  PackedMap other_records_;
  PackedMap deadlines_;  // Each key is a deadline and the key of its record.
};

// The users, rules and bans that are in force on a node.
struct AccessState {
  StoredAccess stored;
  std::shared_ptr<const access::PasswordFile> file_users;
  std::shared_ptr<const std::string> file_rules;  // It is null without a rules file.
  std::shared_ptr<const access::Policy> policy;
  std::shared_ptr<const access::Bans> bans;  // It may be null.
  bool ignores_user_names = false;           // Only a certificate makes a client a user.

  // Returns an empty text for a user who is unknown or removed.
  [[nodiscard]] std::string hash_of(std::string_view user) const;
  [[nodiscard]] bool has_user(std::string_view name) const { return !hash_of(name).empty(); }
};

}  // namespace godwit::admin
