// Users, rules, bans and connectors that an operator has set are records of the broker's own tenant
// (front::kOwnTenant). StoredAccess is one node's copy of them.
//
// A record's key is its kind and its name in hexadecimal digits, which is a valid topic and sorts
// as the name does. Its value is an AccessRecord as JSON. The class is a pure value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "broker/access/bans.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/rules/policy.h"
#include "broker/connector/control.h"

namespace godwit::admin {

inline constexpr std::string_view kUserRecord = "user";
inline constexpr std::string_view kRuleRecord = "rule";
inline constexpr std::string_view kBanRecord = "ban";
// A pause is a record of its own, so that it cannot undo a definition that is set at the same time.
inline constexpr std::string_view kConnectorRecord = "connector";
inline constexpr std::string_view kPauseRecord = "pause";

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
  // Every change costs each node time in proportion to the number of records.
  static constexpr std::size_t kRecordsMax = 10'000;

  struct Entry {
    AccessRecord record;
    Instant deadline;
  };
  using Entries = std::map<std::string, Entry, std::less<>>;
  struct Range {
    Entries::const_iterator first;
    Entries::const_iterator past;
    [[nodiscard]] auto begin() const { return first; }
    [[nodiscard]] auto end() const { return past; }
    [[nodiscard]] bool empty() const { return first == past; }
  };

  [[nodiscard]] static std::string key_of(std::string_view kind, std::string_view name);
  [[nodiscard]] static std::string value_of(const AccessRecord& record);

  // An empty or unreadable value removes the record.
  void set(std::string_view key, std::string_view value, Instant now, std::uint64_t now_since_1970);
  void remove_expired(Instant now);

  [[nodiscard]] const Entry* find(std::string_view key) const;
  // Returns the records of a kind whose names follow `after`, in order.
  [[nodiscard]] Range all(std::string_view kind, std::string_view after = {}) const;
  [[nodiscard]] std::size_t size() const { return entries_.size(); }

  // These functions return what is in force: the records first, and then the files.
  [[nodiscard]] access::PasswordFile users_over(access::PasswordFile file) const;
  [[nodiscard]] std::shared_ptr<const access::Policy> rules_before(
      std::shared_ptr<const access::Policy> file) const;
  // Returns null if there are no bans.
  [[nodiscard]] std::shared_ptr<const access::Bans> bans() const;
  // Returns the connectors that are defined or paused by a record, by name.
  [[nodiscard]] std::vector<connector::Record> connectors() const;

 private:
  Entries entries_;
};

// The users, rules and bans that are in force on a node.
struct AccessState {
  StoredAccess stored;
  std::shared_ptr<const access::PasswordFile> file_users;
  std::shared_ptr<const std::string> file_rules;  // It is null without a rules file.
  std::shared_ptr<const access::Policy> policy;
  std::shared_ptr<const access::Bans> bans;  // It may be null.
  bool ignores_user_names = false;           // Only a certificate makes a client a user.

  [[nodiscard]] bool has_user(const std::string& name) const;
};

}  // namespace godwit::admin
