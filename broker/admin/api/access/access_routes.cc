// These routes show and change rules and bans. A change is stored on a majority like a
// message, so a node that is away or joins later gets it too. The files stay as they are.
#include <fmt/format.h>

#include <algorithm>

#include "broker/access/lines.h"
#include "broker/access/rules/rule_parser.h"
#include "broker/admin/agent/scans.h"
#include "broker/admin/api/access/records.h"
#include "broker/admin/api/arguments.h"
#include "broker/admin/api/routes/lookup.h"

namespace godwit::admin {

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
  for (const auto& entry : access->stored.all(kRuleRecord, at->after, call.number("limit") + 1)) {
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
  if (const auto allowed = call.require(membership::Feature::kRulesWithGrants);
      !allowed && access::Policy::parse(rule, "rule").value()->uses_grants()) {
    return fail(allowed.error());
  }
  if (const auto allowed = call.require(membership::Feature::kFilterRules);
      !allowed && parsed->front().conditions.is_exact) {
    return fail(allowed.error());
  }
  if (const auto allowed = call.require(membership::Feature::kTenants);
      !allowed && parsed->front().who == access::Rule::Who::kTenant) {
    return fail(allowed.error());
  }
  const std::string doubt(access::doubt_about_rule(rule));
  const bool denies_users = std::ranges::any_of(*parsed, [](const access::Rule& one) {
    return !one.allow &&
           (one.who == access::Rule::Who::kUser || one.who == access::Rule::Who::kAuthenticated);
  });
  return store_record(
      call, kRuleRecord, call.text("name"), rule,
      {doubt.empty() ? "The rule is in force." : "The rule is in force. Warning: " + doubt + '.',
       denies_users ? Ability::kUserNames : Ability::kNone});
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
  StoredAccess in_force = access->stored;
  in_force.remove_expired(now);
  Page<BanFacts> page;
  for (const auto& entry : in_force.all(kBanRecord, *after, call.number("limit") + 1)) {
    if (page.items.size() == call.number("limit")) {
      page.next = cursor_for(page.items.back().kind + ':' + page.items.back().name);
      break;
    }
    const std::string& name = entry.record.name;
    page.items.push_back({name.substr(0, name.find(':')), name.substr(name.find(':') + 1),
                          entry.deadline == kNever
                              ? std::nullopt
                              : std::optional(session::whole_seconds(entry.deadline - now)),
                          entry.record.text});
  }
  call.note_if_behind(page.missing);
  return page;
}

template <bool IsSet>
Outcome<Done> change_ban(const Call& call) {
  const std::string kind = call.text("kind");
  std::string name = call.text("name");
  if (IsSet && kind == "client") {
    if (const auto allowed = require_no_connector(call, name); !allowed) {
      return fail(allowed.error());
    }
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
                       .max = kRecordTextBytesMax},
                      {"only_new", Parameter::Type::kFlag, "Refuse if a rule has this name"}},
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

std::vector<Route> access_routes() {
  return joined({user_routes(), user_import_routes(), rule_routes(), ban_routes()});
}

}  // namespace godwit::admin
