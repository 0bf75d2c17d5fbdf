// These routes show and change single users. The password file stays as it is.
#include <algorithm>
#include <map>

#include "broker/admin/api/access/records.h"
#include "broker/admin/api/access/user_end.h"

namespace godwit::admin {

struct UserFacts {
  std::string name;
  std::string source;  // "file", "stored", or "removed" for a user who is kept out.
  bool in_file = false;
};
GODWIT_FIELDS(UserFacts, name, source, in_file);

struct UserToken {
  std::string password;
  std::string token;  // This is the same login as a bearer token for the HTTP door.
  std::vector<Missing> missing;
};
GODWIT_FIELDS(UserToken, password, token, missing);

namespace {

Outcome<Page<UserFacts>> list_users(const Call& call) {
  const auto after = call.cursor();
  if (!after) {
    return fail(after.error());
  }
  const std::shared_ptr<const AccessState> access = call.host().access();
  const std::size_t limit = call.number("limit");
  const access::PasswordFile::Hashes& hashes = access->file_users->hashes();
  std::map<std::string, UserFacts> users;
  for (auto one = hashes.upper_bound(*after); one != hashes.end() && users.size() <= limit; ++one) {
    users[one->first] = {one->first, "file", true};
  }
  for (const auto& [name, hash] : access->stored.users().after(*after, limit + 1)) {
    users[name] = {name, hash.empty() ? "removed" : "stored", hashes.contains(name)};
  }
  Page<UserFacts> page;
  for (auto& [name, user] : users) {
    if (page.items.size() == limit) {
      page.next = cursor_for(page.items.back().name);
      break;
    }
    page.items.push_back(std::move(user));
  }
  call.note_if_behind(page.missing);
  return page;
}

// The user must have no record.
auto ask_about_user(const Call& call, const std::string& name) {
  return call.ask(RecordQuestion{StoredAccess::key_of(kUserRecord, name), "", name});
}

// A user who has left the password file may have sessions, or connections of which no shard knows.
Outcome<void> require_remains(const Call& call, const std::string& name) {
  const auto is_left = has_sessions(call, name);
  if (!is_left || *is_left) {
    return is_left ? Outcome<void>() : fail(is_left.error());
  }
  const auto gathered = ask_about_user(call, name);
  if (std::ranges::any_of(gathered.replies,
                          [](const auto& one) { return one.second.serves_user; })) {
    return {};
  }
  return problem(kNotFound,
                 "This node knows no user of this name." + sentences_about(gathered.missing));
}

// Returns true if every node says so.
bool is_in_no_file(const Call& call, const std::string& name) {
  const auto gathered = ask_about_user(call, name);
  return gathered.missing.empty() && std::ranges::all_of(gathered.replies, [](const auto& one) {
           return one.second.lacks_user;
         });
}

// Stores what is known about a user. A user who is out afterwards loses its sessions. Before a name
// comes in again, a removal that was cut short, or that 0.2.0 has made, is completed.
Outcome<Done> change_user(const Call& call, const std::string& name,
                          const std::optional<std::string>& hash, std::string message) {
  if (hash && !hash->empty() && !access::PasswordFile::valid_user_name(name)) {
    return problem(
        kInvalid,
        "A user name has 1 to 256 bytes, without `:` and control characters, or is a MAC address.");
  }
  if (call.host().access()->stored.users().find(name) == "") {
    if (auto ended = end_sessions_of(call, name); !ended) {
      return fail(std::move(ended.error()));
    }
  }
  Outcome<Done> done = store_record(call, kUserRecord, name, hash, {std::move(message)});
  if (!done || (hash ? !hash->empty() : !is_in_no_file(call, name))) {
    return done;
  }
  done->message += " The user's sessions have ended.";
  return after(end_sessions_of(call, name), *done);
}

Outcome<Done> set_user(const Call& call) {
  const std::string name = call.text("name");
  auto hash = call.host().hash(call.text("password"), call.flag("scram"));
  if (!hash) {
    return problem(kUnavailable, std::move(hash.error().text));
  }
  return change_user(call, name, *hash, "The user can log in with this password.");
}

Outcome<UserToken> draw_token(const Call& call) {
  if (const auto allowed = call.require(membership::Feature::kManyUsers); !allowed) {
    return fail(allowed.error());
  }
  const std::string name = call.text("name");
  const access::DrawnSecret secret = call.host().draw_secret();
  auto done = change_user(call, name, secret.hash, {});
  if (!done) {
    return fail(std::move(done.error()));
  }
  return UserToken{secret.password, access::bearer_token_of(name, secret.password),
                   std::move(done->missing)};
}

// The record stays without a hash, because the password file of any node may have the name.
Outcome<Done> remove_user(const Call& call) {
  const std::string name = call.text("name");
  const std::shared_ptr<const AccessState> access = call.host().access();
  if (access->file_users->find(name) == nullptr && !access->stored.users().find(name)) {
    if (auto found = require_remains(call, name); !found) {
      return fail(std::move(found.error()));
    }
  }
  return change_user(call, name, "", "The user is removed and disconnected.");
}

Outcome<Done> reset_user(const Call& call) {
  return change_user(call, call.text("name"), std::nullopt,
                     "Only the password file decides about this user.");
}

}  // namespace

std::vector<Route> user_routes() {
  constexpr Parameter kName{
      .name = "name", .help = "The user name", .is_required = true, .max = 256};
  constexpr Parameter kOnlyNew{"only_new", Parameter::Type::kFlag, "Refuse if the user exists"};
  return {
      {.method = "GET",
       .path = "users",
       .command = "users list",
       .summary = "List the users: those of this node's password file, and the stored ones",
       .parameters = {kLimitParameter, kCursorParameter},
       .columns = "name source in_file",
       .handler = &kHandler<list_users>},
      {.method = "PUT",
       .path = "users/{name}",
       .role = Role::kAll,
       .command = "users set",
       .summary = "Add a user or change a password, on all nodes",
       .parameters = {kName,
                      {.name = "password",
                       .help = "The password",
                       .is_required = true,
                       .is_private = true,
                       .max = kRecordTextBytesMax},
                      {"scram", Parameter::Type::kFlag, "Let the user log in by SCRAM-SHA-256 too"},
                      kOnlyNew},
       .handler = &kHandler<set_user>,
       .reads_replicas = false,
       .needs_storage = true},
      {.method = "POST",
       .path = "users/{name}/token",
       .role = Role::kAll,
       .command = {},
       .summary = "Add a user or change a password, with a secret that the node draws",
       .parameters = {kName, kOnlyNew},
       .handler = &kHandler<draw_token>,
       .reads_replicas = false,
       .needs_storage = true},
      {.method = "DELETE",
       .path = "users/{name}",
       .role = Role::kAll,
       .command = "users remove",
       .summary = "Remove and disconnect a user on all nodes, also one of the password file",
       .parameters = {kName},
       .handler = &kHandler<remove_user>,
       .needs_storage = true},
      {.method = "DELETE",
       .path = "users/{name}/stored",
       .role = Role::kAll,
       .command = "users reset",
       .summary = "Forget what is stored about a user, so that the password file decides again",
       .parameters = {kName},
       .handler = &kHandler<reset_user>,
       .needs_storage = true},
  };
}

}  // namespace godwit::admin
