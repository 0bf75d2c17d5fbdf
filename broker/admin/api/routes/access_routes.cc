// These routes show and change users, rules and bans. A change is stored on a majority like a
// message, so a node that is away or joins later gets it too. The files stay as they are.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "broker/access/lines.h"
#include "broker/access/rules/rule_parser.h"
#include "broker/admin/agent/scans.h"
#include "broker/admin/api/arguments.h"
#include "broker/admin/api/routes/publishing.h"
#include "broker/admin/api/routes/user_end.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::admin {

struct UserFacts {
  std::string name;
  std::string source;  // "file", "stored", or "removed" for a user who is kept out.
  bool in_file = false;
};
GODWIT_FIELDS(UserFacts, name, source, in_file);

struct RuleFacts {
  std::string source;  // "stored", "file", or "default" for what holds if no rule applies.
  std::optional<std::string> name;
  std::optional<std::uint64_t> line;
  std::string rule;
};
GODWIT_FIELDS(RuleFacts, source, name, line, rule);

struct BanFacts {
  std::string kind;
  std::string name;
  std::optional<std::uint64_t> expires_in_seconds;
  std::string reason;
};
GODWIT_FIELDS(BanFacts, kind, name, expires_in_seconds, reason);

struct RulesCursor {
  std::string after;       // This is the last stored rule that was listed.
  std::uint64_t line = 0;  // This is the last line of the file that was listed.
};
GODWIT_FIELDS(RulesCursor, after, line);

namespace {

// A record keeps nobody out at a node that lacks this.
enum class Ability : std::uint8_t { kNone, kUserNames, kRanges, kCertificates };

// The answer to a change that every node applies.
struct Success {
  std::string message;
  Ability needed = Ability::kNone;
};

tl::unexpected<Problem> reserved_for_connectors() {
  return problem(kRefused, "This name belongs to the connectors. `connectors pause` stops one.");
}

Done confirm_record(const Call& call, const Publication& record, Success success) {
  std::string message = std::move(success.message);
  const Ability needed = success.needed;
  auto gathered = call.ask(RecordQuestion{record.topic, record.payload});
  for (const auto& [node, reply] : gathered.replies) {
    if (needed == Ability::kUserNames && reply.ignores_user_names) {
      gathered.missing.push_back(
          {node,
           "It ignores user names, except those of certificates, until it has a user or a password "
           "file. Ban the client id or the address."});
    } else if (needed == Ability::kRanges && !reply.knows_ranges) {
      gathered.missing.push_back(
          {node, "It runs version 0.2.0, and lets the range in until it is upgraded."});
    } else if (needed == Ability::kCertificates && !reply.knows_certificates) {
      gathered.missing.push_back({node, "It lets the certificate in until it is upgraded."});
    }
  }
  if (!gathered.missing.empty()) {
    message =
        "The change is stored, but may have no effect at the nodes that are named as missing.";
  }
  return {std::move(message), std::move(gathered.missing)};
}

// Without `text`, the record is removed.
Outcome<Done> store_record(const Call& call, std::string_view kind, const std::string& name,
                           const std::optional<std::string>& text, Success success) {
  Publication record{.topic = StoredAccess::key_of(kind, name), .retain = true};
  AccessRecord value{name, text.value_or("")};
  if (call.has("seconds")) {
    record.expiry_seconds = call.number("seconds");
    value.ends =
        call.host().milliseconds_since_1970() + std::uint64_t{1'000} * *record.expiry_seconds;
  }
  record.payload = text ? StoredAccess::value_of(value) : "";
  const std::shared_ptr<const AccessState> access = call.host().access();
  const bool is_stored = access->stored.find(record.topic) != nullptr;
  if (text && !is_stored && access->stored.size() >= StoredAccess::kRecordsMax) {
    return problem(kRefused,
                   fmt::format("{} users, rules and bans are stored. Put more into files.",
                               StoredAccess::kRecordsMax));
  }
  // The first release would store the record, and ignore it.
  Outcome<void> stored = text ? call.raise_level() : Outcome<void>();
  // A removal is published in any case, because an unconfirmed change may still be on its way.
  stored = stored ? publish_all(call, front::kOwnTenant, {record}) : stored;
  if (!stored) {
    return fail(stored.error());
  }
  if (!text && !is_stored) {
    return problem(kNotFound, fmt::format("No {} of this name is stored.", kind));
  }
  return confirm_record(call, record, std::move(success));
}

// --- users ---------------------------------------------------------------------------------------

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
  for (const auto& [key, entry] : access->stored.all(kUserRecord, *after)) {
    const std::string& name = entry.record.name;
    users[name] = {name, entry.record.text.empty() ? "removed" : "stored", hashes.contains(name)};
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

// Returns true if every node says so of a user who has no record.
bool is_in_no_file(const Call& call, const std::string& name) {
  const auto gathered = call.ask(RecordQuestion{StoredAccess::key_of(kUserRecord, name), "", name});
  return gathered.missing.empty() && std::ranges::all_of(gathered.replies, [](const auto& one) {
           return one.second.lacks_user;
         });
}

// Stores what is known about a user. A user who is out afterwards loses its sessions. Before a name
// comes in again, a removal that was cut short, or that 0.2.0 has made, is completed.
Outcome<Done> change_user(const Call& call, const std::string& name,
                          const std::optional<std::string>& hash, std::string message) {
  if (name == mqtt::kConnectorUser) {
    return reserved_for_connectors();
  }
  const std::shared_ptr<const AccessState> before = call.host().access();
  const StoredAccess::Entry* entry = before->stored.find(StoredAccess::key_of(kUserRecord, name));
  if (entry != nullptr && entry->record.text.empty()) {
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
  if (!access::PasswordFile::valid_user_name(name)) {
    return problem(kInvalid, "A user name has 1 to 256 bytes, without `:` and control characters.");
  }
  auto hash = call.host().hash(call.text("password"), call.flag("scram"));
  if (!hash) {
    return problem(kUnavailable, std::move(hash.error().text));
  }
  return change_user(call, name, *hash, "The user can log in with this password.");
}

// The record stays without a hash, because the password file of any node may have the name.
Outcome<Done> remove_user(const Call& call) {
  const std::string name = call.text("name");
  const std::shared_ptr<const AccessState> access = call.host().access();
  if (access->file_users->find(name) == nullptr &&
      access->stored.find(StoredAccess::key_of(kUserRecord, name)) == nullptr) {
    const auto is_left = has_sessions(call, name);
    if (!is_left.value_or(false)) {
      return is_left ? problem(kNotFound, "This node knows no user of this name.")
                     : fail(is_left.error());
    }
  }
  return change_user(call, name, "", "The user is removed and disconnected.");
}

Outcome<Done> reset_user(const Call& call) {
  return change_user(call, call.text("name"), std::nullopt,
                     "Only the password file decides about this user.");
}

// --- rules ---------------------------------------------------------------------------------------

Outcome<Page<RuleFacts>> list_rules(const Call& call) {
  auto at = call.cursor_as<RulesCursor>();
  if (!at) {
    return fail(at.error());
  }
  const std::shared_ptr<const AccessState> access = call.host().access();
  Page<RuleFacts> page;
  call.note_if_behind(page.missing);
  PageRoom room(call.number("limit"));
  const auto add = [&](RuleFacts rule) {
    if (room.is_full()) {
      page.next = cursor_for(*at);
      return false;
    }
    *at = {rule.name.value_or(at->after), rule.line.value_or(at->line)};
    room.take(rule.rule.size());
    page.items.push_back(std::move(rule));
    return true;
  };
  for (const auto& [key, entry] : access->stored.all(kRuleRecord, at->after)) {
    if (!add({"stored", entry.record.name, {}, entry.record.text})) {
      return page;
    }
  }
  access::Lines lines(access->file_rules != nullptr ? *access->file_rules : std::string_view());
  for (std::string_view line; lines.next(line);) {
    const std::string_view rule = without_blanks(line);
    if (lines.number() > at->line && !rule.empty() && !rule.starts_with('#') &&
        !add({"file", {}, lines.number(), std::string(rule)})) {
      return page;
    }
  }
  add({"default", {}, {}, access->file_rules != nullptr ? "deny the rest" : "allow the rest"});
  return page;
}

Outcome<Done> set_rule(const Call& call) {
  const std::string rule(without_blanks(call.text("rule")));
  if (rule.empty() || rule.starts_with('#') || rule.find_first_of("\r\n") != std::string::npos) {
    return problem(kInvalid, "`rule` must be one line, such as: deny user ann publish alarms/#");
  }
  const auto parsed = access::parse_rules(rule, "rule");
  if (!parsed) {
    return problem(kInvalid, parsed.error().front().text);
  }
  const bool denies_users = std::ranges::any_of(*parsed, [](const access::Rule& one) {
    return !one.allow &&
           (one.who == access::Rule::Who::kUser || one.who == access::Rule::Who::kAuthenticated);
  });
  return store_record(
      call, kRuleRecord, call.text("name"), rule,
      {"The rule is in force.", denies_users ? Ability::kUserNames : Ability::kNone});
}

Outcome<Done> remove_rule(const Call& call) {
  return store_record(call, kRuleRecord, call.text("name"), std::nullopt, {"The rule is removed."});
}

// --- bans ----------------------------------------------------------------------------------------

Outcome<Page<BanFacts>> list_bans(const Call& call) {
  const auto after = call.cursor();
  if (!after) {
    return fail(after.error());
  }
  const std::shared_ptr<const AccessState> access = call.host().access();
  const Instant now = call.host().now();
  Page<BanFacts> page;
  for (const auto& [key, entry] : access->stored.all(kBanRecord, *after)) {
    if (page.items.size() == call.number("limit")) {
      page.next = cursor_for(page.items.back().kind + ':' + page.items.back().name);
      break;
    }
    const std::string& name = entry.record.name;
    if (entry.deadline > now) {
      page.items.push_back({name.substr(0, name.find(':')), name.substr(name.find(':') + 1),
                            entry.deadline == kNever
                                ? std::nullopt
                                : std::optional(session::whole_seconds(entry.deadline - now)),
                            entry.record.text});
    }
  }
  call.note_if_behind(page.missing);
  return page;
}

template <bool IsSet>
Outcome<Done> change_ban(const Call& call) {
  const std::string kind = call.text("kind");
  std::string name = call.text("name");
  if (IsSet &&
      (kind == "user" ? name == mqtt::kConnectorUser : name.starts_with(mqtt::kConnectorPrefix))) {
    return reserved_for_connectors();
  }
  Ability needed = kind == "user" ? Ability::kUserNames : Ability::kNone;
  if (kind == "address") {
    const auto range = access::AddressRange::parse(name);
    if (!range) {
      return problem(
          kInvalid, "`name` must be an IP address, without a port, or a range such as 10.0.0.0/8.");
    }
    name = spelling_of(range->prefix(range->bits));
    if (name != spelling_of(*range)) {
      return problem(kInvalid,
                     "`name` has bits behind its prefix. The whole range is " + name + '.');
    }
    needed = range->is_single() ? Ability::kNone : Ability::kRanges;
  } else if (kind == "certificate") {
    name = access::parse_certificate_id(name).value_or("");
    if (name.empty()) {
      return problem(
          kInvalid,
          "`name` must be ISSUER:SERIAL, as `openssl x509 -issuer_hash -serial` prints the two.");
    }
    needed = Ability::kCertificates;
  }
  return store_record(
      call, kBanRecord, kind + ':' + name,
      IsSet ? std::optional(call.text("reason")) : std::nullopt,
      IsSet ? Success{"The ban is in force, and its clients are disconnected.", needed}
            : Success{"The ban is lifted."});
}

constexpr std::uint64_t kRecordTextBytesMax = 1'024;

std::vector<Route> user_routes() {
  constexpr Parameter kName{
      .name = "name", .help = "The user name", .is_required = true, .max = 256};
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
                      {"scram", Parameter::Type::kFlag,
                       "Let the user log in by SCRAM-SHA-256 too"}},
       .handler = &kHandler<set_user>,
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

std::vector<Route> rule_routes() {
  constexpr Parameter kName{
      .name = "name",
      .help = "The name of the rule; stored rules apply in the order of names",
      .is_required = true,
      .max = 256};
  return {
      {.method = "GET",
       .path = "rules",
       .command = "rules list",
       .summary = "List the access rules in the order in which they apply",
       .parameters = {kLimitParameter, kCursorParameter},
       .columns = "source name line rule",
       .handler = &kHandler<list_rules>},
      {.method = "PUT",
       .path = "rules/{name}",
       .role = Role::kAll,
       .command = "rules set",
       .summary = "Add or change a rule on all nodes; it applies before those of the file",
       .parameters = {kName,
                      {.name = "rule",
                       .help = "One line as in a rules file",
                       .is_required = true,
                       .max = kRecordTextBytesMax}},
       .handler = &kHandler<set_rule>,
       .reads_replicas = false},
      {.method = "DELETE",
       .path = "rules/{name}",
       .role = Role::kAll,
       .command = "rules remove",
       .summary = "Remove a stored rule on all nodes",
       .parameters = {kName},
       .handler = &kHandler<remove_rule>},
  };
}

std::vector<Route> ban_routes() {
  constexpr Parameter kKind{.name = "kind",
                            .type = Parameter::Type::kChoice,
                            .help = "What is banned",
                            .is_required = true,
                            .choices = "client user address certificate"};
  constexpr Parameter kName{
      .name = "name",
      .help = "The client id, user name, IP address, range such as 10.0.0.0/8, or ISSUER:SERIAL",
      .is_required = true,
      .max = kRecordTextBytesMax};
  return {
      {.method = "GET",
       .path = "bans",
       .command = "bans list",
       .summary = "List the stored bans",
       .parameters = {kLimitParameter, kCursorParameter},
       .columns = "kind name expires_in_seconds reason",
       .handler = &kHandler<list_bans>},
      {.method = "PUT",
       .path = "bans/{kind}/{name}",
       .role = Role::kSteer,
       .command = "bans add",
       .summary = "Disconnect a client, user, address or range, and keep it out of all nodes",
       .parameters = {kKind,
                      kName,
                      {.name = "seconds",
                       .type = Parameter::Type::kNumber,
                       .help = "How long the ban lasts; else until it is removed",
                       .min = 1},
                      {.name = "reason", .help = "A note for others", .max = kRecordTextBytesMax}},
       .handler = &kHandler<change_ban<true>>,
       .reads_replicas = false},
      {.method = "DELETE",
       .path = "bans/{kind}/{name}",
       .role = Role::kSteer,
       .command = "bans remove",
       .summary = "Lift a ban",
       .parameters = {kKind, kName},
       .handler = &kHandler<change_ban<false>>},
  };
}

}  // namespace

std::vector<Route> access_routes() { return joined({user_routes(), rule_routes(), ban_routes()}); }

}  // namespace godwit::admin
