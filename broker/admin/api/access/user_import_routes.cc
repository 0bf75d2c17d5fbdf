// This route stores a batch of users with their hashes. `godwit ctl users import` sends all batches
// of a file twice: first to check them, and then to store them.
#include <fmt/format.h>

#include <set>

#include "broker/access/lines.h"
#include "broker/access/passwords/imported_hash.h"
#include "broker/access/passwords/password_limits.h"
#include "broker/access/passwords/password_line.h"
#include "broker/admin/api/access/records.h"
#include "broker/admin/api/access/user_end.h"
#include "broker/mqtt/text/user_name.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::admin {

// The first three numbers add up to the lines that were taken. The caller sends the rest again.
struct ImportedUsers {
  std::uint64_t added = 0;
  std::uint64_t replaced = 0;
  std::uint64_t unchanged = 0;
  std::vector<std::uint64_t> replacing_lines;  // Their users had another hash, or were removed.
  std::uint64_t records = 0;                   // So many of the names were not stored before.
  std::uint64_t room = 0;  // So many more names could be stored before the request.
  std::vector<Missing> missing;
};
GODWIT_FIELDS(ImportedUsers, added, replaced, unchanged, replacing_lines, records, room, missing);

namespace {

Outcome<std::vector<AccessRecord>> read_user_batch(std::string_view text) {
  std::vector<AccessRecord> users;
  std::set<std::string_view> names;
  access::Lines lines(text);
  for (std::string_view line; lines.next(line);) {
    const std::string_view name = line.substr(0, mqtt::end_of_user_name(line));
    const std::string_view hash = line.substr(std::min(name.size() + 1, line.size()));
    if (users.size() == access::kBatchUsersMax) {
      return problem(kInvalid, fmt::format("`users` has more than {} lines.", users.size()));
    }
    if (!access::PasswordFile::valid_user_name(name) || mqtt::find_invalid_utf8(line) ||
        !access::is_known_hash(hash) || !names.insert(name).second) {
      return problem(
          kInvalid,
          fmt::format(
              "Line {} of `users` is no NAME:HASH with a valid name and hash, or repeats a name.",
              lines.number()));
    }
    users.push_back({std::string(name), std::string(hash)});
  }
  return users;
}

ImportedUsers compare_user_batch(const AccessState& access,
                                 const std::vector<AccessRecord>& users) {
  ImportedUsers batch;
  batch.room = room_for(access.stored, kUserRecord);
  for (const AccessRecord& user : users) {
    const bool is_stored = access.stored.users().find(user.name).has_value();
    batch.records += is_stored ? 0U : 1U;
    const std::string hash = access.hash_of(user.name);
    if (hash == user.text || (hash.empty() && !is_stored)) {
      ++(is_stored ? batch.unchanged : batch.added);
    } else {
      ++batch.replaced;
      batch.replacing_lines.push_back(batch.added + batch.replaced + batch.unchanged);
    }
  }
  return batch;
}

// A single change may use the reserve of the disk, but an import may not.
Outcome<void> check_user_batch(const Call& call, const ImportedUsers& batch) {
  if (batch.replaced > 0 && !call.flag("replace")) {
    return problem(kRefused, fmt::format("The user in line {} of this batch has another password "
                                         "or is removed, and `replace` is not set.",
                                         batch.replacing_lines.front()));
  }
  const auto objection =
      objection_to(call, {mqtt::TopicName::from_checked("$users"), mqtt::Qos::kAtLeastOnce});
  if (!objection) {
    return fail(objection.error());
  }
  if (*objection &&
      ((*objection)->reason == "disk_full" || (*objection)->reason == "memory_budget")) {
    return problem(kRefused, (*objection)->sentence);
  }
  return check_room(call, kUserRecord, batch.records);
}

// Completes earlier removals, as `users set` does. Cuts the batch short if that takes long.
Outcome<void> store_user_batch(const Call& call, const AccessState& before,
                               std::vector<AccessRecord>& users) {
  const Instant until = call.host().now() + kChangeTime / 4;
  std::vector<Publication> records;
  for (const AccessRecord& user : users) {
    if (before.stored.users().find(user.name) == "") {
      if (!records.empty() && call.host().now() > until) {
        break;
      }
      if (auto ended = end_sessions_of(call, user.name); !ended) {
        return ended;
      }
    }
    // An unchanged user is stored again, because a node may know a record before its commit.
    records.push_back({.topic = StoredAccess::key_of(kUserRecord, user.name),
                       .payload = StoredAccess::value_of(user),
                       .retain = true});
  }
  users.resize(records.size());
  return publish_all(call, kOwnTenant, records);
}

Outcome<ImportedUsers> import_users(const Call& call) {
  if (const auto allowed = call.require(membership::Feature::kManyUsers); !allowed) {
    return fail(allowed.error());
  }
  auto users = read_user_batch(call.text("users"));
  if (!users) {
    return fail(std::move(users.error()));
  }
  if (const auto allowed = call.require(membership::Feature::kExtendedHashes);
      !allowed && std::ranges::any_of(*users, access::is_extended_hash, &AccessRecord::text)) {
    return fail(allowed.error());
  }
  const std::shared_ptr<const AccessState> before = call.host().access();
  ImportedUsers batch = compare_user_batch(*before, *users);
  if (call.flag("check")) {
    return batch;
  }
  const std::size_t given = users->size();
  Outcome<void> stored = check_user_batch(call, batch);
  stored = stored ? store_user_batch(call, *before, *users) : stored;
  if (users->size() < given) {
    batch = compare_user_batch(*before, *users);
  } else if (stored && !call.flag("more")) {
    batch.missing = confirm_record(call, {}, {}).missing;
  }
  return after(stored, batch);
}

}  // namespace

std::vector<Route> user_import_routes() {
  return {{.method = "POST",
           .path = "users",
           .role = Role::kAll,
           .command = "users import",
           .summary = "Store many users on all nodes",
           .parameters = {{.name = "users",
                           .help = "At most 1000 lines of NAME:HASH",
                           .is_required = true,
                           .is_private = true},
                          {"replace", Parameter::Type::kFlag,
                           "Also store users who have another password, or are removed"},
                          {"check", Parameter::Type::kFlag, "Only say what would change"},
                          {"more", Parameter::Type::kFlag,
                           "Wait for the commit, but not for every node, since a batch follows"}},
           .handler = &kHandler<import_users>,
           .needs_storage = true}};
}

}  // namespace godwit::admin
