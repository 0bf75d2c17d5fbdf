#include "broker/admin/agent/scans.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/encoding/address.h"
#include "base/encoding/base64.h"
#include "broker/access/rules/rule.h"
#include "broker/connector/field.h"
#include "broker/session/tracing/traces.h"

namespace godwit::admin {
namespace {

// Work is counted in slots that the sieve has skipped, which take up to 80 ns each.
constexpr std::size_t kSliceWork = 4'096;
constexpr std::size_t kSessionWork = 4;
constexpr std::size_t kItemWork = 32;

// Returns false if the directory has no further slot.
bool scan_slice(session::SessionDirectory& directory, Scan& scan, const Take& take) {
  const std::uint32_t end = directory.slot_count();
  std::uint32_t& slot = scan.from.slot;
  const auto reach = static_cast<std::uint32_t>(std::min<std::size_t>(end, slot + kSliceWork + 1));
  const std::vector<std::uint32_t> matches =
      scan.topic.empty()
          ? std::vector<std::uint32_t>()
          : directory.matching(mqtt::TopicName::from_checked(scan.topic), slot, reach);
  for (std::size_t work = 0; slot < end && work < kSliceWork;) {
    if (scan.room != nullptr && scan.room->is_full()) {
      break;
    }
    const auto match = std::ranges::lower_bound(matches, slot);
    const std::uint32_t matched = match == matches.end() ? UINT32_MAX : *match;
    const auto stop = static_cast<std::uint32_t>(
        std::min<std::size_t>({end, matched, slot + (kSliceWork - work)}));
    const std::uint32_t found = directory.next(slot, stop, scan.sieve);
    work += found - std::exchange(slot, found);
    if (found < stop || found == matched) {
      const session::SessionView* view = directory.at(slot++);
      work += kSessionWork + (view != nullptr ? kItemWork * take(*view) : 0);
    }
  }
  return slot < end;
}

std::optional<LoginFacts> describe_login(const access::Grant& grant,
                                         std::uint64_t end_milliseconds) {
  if (grant.empty()) {
    return std::nullopt;
  }
  LoginFacts facts{.authenticator = grant->authenticator,
                   .roles = grant->roles,
                   .is_superuser = grant->is_superuser};
  for (const access::GrantTerms::Attribute& attribute : grant->attributes) {
    facts.attributes.push_back(attribute.name + "=" + attribute.value);
  }
  if (!grant->rules_source.empty()) {
    facts.rules.emplace();
    for (const access::Permission& rule : grant->rules) {
      facts.rules->push_back(access::line_of(rule));
    }
  }
  if (end_milliseconds != 0) {
    facts.ends = connector::time_text(std::min(end_milliseconds, kLastDateMilliseconds));
  }
  return facts;
}

}  // namespace

Outcome<std::optional<Position>> run_scan(Host& host, Visits& visits, Scan& scan,
                                          const Take& take) {
  const HostShape& shape = host.shape();
  const bool has_fronts = scan.where == Scan::Where::kFronts;
  const std::uint32_t first = has_fronts ? shape.shard_count : 0;
  const std::uint32_t end = has_fronts ? visits.part_count() : scan.from.part + 1;
  Position& at = scan.from;
  if (at.process != 0 && at.process != shape.process) {
    return problem(kGone, "The node has restarted since this cursor was made. Begin again.");
  }
  at = {shape.process, std::max(at.part, first), at.slot, at.copy};
  const Instant until = host.now() + scan.time;
  while (at.part < end) {
    bool has_more = false;
    bool is_same = false;
    const auto visited =
        visits.part(at.part, [&](session::SessionDirectory& directory, std::uint64_t copy) {
          is_same = std::exchange(at.copy, copy) == copy || at.slot == 0;
          has_more = is_same && scan_slice(directory, scan, take);
        });
    if (!visited) {
      return fail(visited.error());
    }
    if (!is_same) {
      return problem(kGone, "The replica was renewed while it was read.");
    }
    if (!has_more) {
      at = {shape.process, at.part + 1, 0};
    }
    if (host.now() >= until || visits.is_stopping() ||
        (scan.room != nullptr && scan.room->is_full())) {
      break;
    }
  }
  if (at.part < end && scan.room == nullptr) {
    return problem(kUnavailable, "The node is too busy to read all sessions. Try again.");
  }
  return at.part < end ? std::optional(at) : std::nullopt;
}

namespace {

bool is_of_tenant(const session::SessionView& view, std::string_view tenant) {
  return tenant.empty() || mqtt::tenant_of(view.client_id()) == tenant;
}

}  // namespace

bool is_selected(const session::SessionView& view, const Selection& selection) {
  return view.client_id().contains(selection.search) && is_of_tenant(view, selection.tenant) &&
         (selection.user.empty() || view.user() == selection.user) &&
         (selection.host.empty() || host_in(view.address()) == selection.host);
}

void keep_largest(std::vector<BacklogFacts>& backlogs, std::size_t limit) {
  std::ranges::stable_sort(backlogs, std::greater(), [](const BacklogFacts& one) {
    return std::tuple(one.messages, one.unsent_bytes);
  });
  backlogs.resize(std::min(backlogs.size(), limit));
}

Outcome<std::vector<BacklogFacts>> largest_backlogs(Host& host, Visits& visits, Scan scan,
                                                    const BacklogsQuestion& question) {
  std::vector<BacklogFacts> all;
  scan.time = kWholeScanTime;
  scan.sieve = {
      .queued_min = 1, .or_unsent = question.of_connected, .is_connected = question.of_connected};
  const auto scanned = run_scan(host, visits, scan, [&](const session::SessionView& view) {
    if (!is_of_tenant(view, question.tenant)) {
      return 0;
    }
    const session::QueueFacts queue = view.queue();
    all.push_back({std::string(view.client_id()), view.is_connected(), queue.messages, queue.bytes,
                   view.unsent_bytes(), queue.dropped});
    if (all.size() > std::size_t{2} * question.limit) {
      keep_largest(all, question.limit);
      scan.sieve.queued_min = all.empty() ? UINT64_MAX : all.back().messages + 1;
    }
    return 1;
  });
  if (!scanned) {
    return fail(scanned.error());
  }
  keep_largest(all, question.limit);
  return all;
}

void keep_later(std::optional<session::ClosingFacts>& kept,
                std::optional<session::ClosingFacts> other) {
  if (other && (!kept || other->milliseconds_ago < kept->milliseconds_ago)) {
    kept = std::move(other);
  }
}

Holding look_at(const session::SessionView& view, const LookQuestion& question,
                const access::Policy& policy) {
  Holding holding{.session = view.facts(),
                  .holds_state = view.holds_state(),
                  .will = view.will(question.payload_bytes_max)};
  holding.grant = grant_to_text(holding.session.grant);
  holding.login = describe_login(holding.session.grant, holding.session.login_end_milliseconds);
  const auto topic = mqtt::TopicName::from_checked(question.topic);
  if (!topic.empty()) {
    const access::Principal principal{TenantId(), holding.session.user, holding.session.grant};
    const access::Subject subject{principal, question.client_id, holding.session.is_connector};
    holding.may_see = policy.authorize(subject, access::Action::kSubscribe, topic);
    holding.rights = describe_rights(policy, subject, access::Action::kSubscribe, topic);
    holding.rule = policy.deciding_rule(subject, access::Action::kSubscribe, topic);
  }
  if (!holding.holds_state) {
    return holding;
  }
  holding.messages = view.messages(question.messages_max, question.payload_bytes_max);
  if (question.subscriptions_max == 0) {
    return holding;
  }
  PageRoom room(question.subscriptions_max);
  for (session::SubscriptionFacts& one : view.subscriptions()) {
    if (one.filter <= question.after ||
        (!topic.empty() && !mqtt::matches(mqtt::TopicFilter::from_checked(one.filter), topic))) {
      continue;
    }
    if (room.is_full()) {
      holding.more_after = holding.subscriptions.back().filter;
      break;
    }
    room.take(one.filter.size());
    holding.subscriptions.push_back(std::move(one));
  }
  return holding;
}

std::optional<RightsFacts> describe_rights(const access::Policy& policy,
                                           const access::Subject& subject,
                                           const access::Request& request, mqtt::TopicName topic) {
  const access::Grant& grant = subject.principal.grant;
  if (grant.empty()) {
    return std::nullopt;
  }
  RightsFacts facts{grant->authenticator, policy.authorize(subject, request, topic)};
  if (const auto decision = policy.decision(subject, request, topic)) {
    facts.rule = decision->rule;
    facts.is_of_login = decision->is_of_grant;
    facts.claims = decision->sources;
  }
  return facts;
}

std::string grant_to_text(const access::Grant& grant) {
  return to_base64(as_bytes(grant.encoded()));
}

access::Grant grant_from_text(std::string_view text) {
  const auto bytes = from_base64(text);
  return access::Grant::decode(bytes ? as_text(*bytes) : text);
}

}  // namespace godwit::admin
