#include "broker/admin/api/call.h"

#include <algorithm>
#include <future>
#include <memory>

#include "base/encoding/base64.h"

namespace godwit::admin {
namespace {

// A request waits this long for its node to catch up, which leaves time for an election.
constexpr Duration kCatchUpTime = std::chrono::seconds(3);

std::string with_letters_swapped(std::string text, std::string_view from, std::string_view to) {
  for (char& letter : text) {
    const std::size_t at = from.find(letter);
    letter = at == std::string_view::npos ? letter : to[at];
  }
  return text;
}

}  // namespace

Gathered<std::string> Call::exchange(const Envelope& question, const std::string& only,
                                     Duration time) const {
  using Answer = std::optional<std::string>;
  const std::string text = text_of(json_of(question));
  std::vector<Member> members = host().members();
  std::erase_if(members, [&](const Member& one) { return !only.empty() && one.name != only; });
  std::vector<std::future<Answer>> answers(members.size());
  for (std::size_t index = 0; index < members.size(); ++index) {
    if (!members[index].is_self) {
      const auto promise = std::make_shared<std::promise<Answer>>();
      answers[index] = promise->get_future();
      host().call(members[index].id, text,
                  [promise](Answer answer) { promise->set_value(std::move(answer)); });
    }
  }
  const auto deadline = std::chrono::steady_clock::now() + time;
  const Answer own =
      std::ranges::any_of(members, &Member::is_self) ? agent_.answer(text) : Answer();
  Gathered<std::string> all;
  for (std::size_t index = 0; index < members.size(); ++index) {
    const Member& member = members[index];
    if (!member.is_self && answers[index].wait_until(deadline) != std::future_status::ready) {
      all.missing.push_back({member.name, "It does not answer in time."});
      continue;
    }
    const Answer answer = member.is_self ? own : answers[index].get();
    auto envelope = answer ? parse_as<Envelope>(*answer) : std::nullopt;
    if (!envelope) {
      all.missing.push_back({member.name, member.is_earlier
                                              ? "It runs a version without administration."
                                              : "It cannot be reached."});
    } else if (envelope->status != 0) {
      all.has_problem = true;
      all.is_gone = all.is_gone || envelope->status == kGone.status;
      all.missing.push_back({member.name, std::move(envelope->body)});
    } else {
      all.replies.emplace_back(member.name, std::move(envelope->body));
    }
  }
  return all;
}

Outcome<std::string> Call::chosen_node() const {
  std::string name = text("node");
  std::string names;
  for (const Member& member : host().members()) {
    if (name.empty() || member.name == name) {
      return name;
    }
    names += (names.empty() ? "" : ", ") + member.name;
  }
  return problem(kNotFound, "There is no such node. The nodes are: " + names + '.');
}

bool Call::is_ready() const {
  Readiness readiness = Readiness::kStarting;
  static_cast<void>(visits().service([&] { readiness = host().operations().readiness(); }));
  return readiness == Readiness::kReady || readiness == Readiness::kDiskSpace ||
         readiness == Readiness::kRebalancing || readiness == Readiness::kConnectors;
}

std::optional<ShardId> Call::only_shard(const Route& route) const {
  const std::string name = text(std::string(route.shard_by).c_str());
  const bool names_many =
      route.shard_by != kClientParameter.name && name.find_first_of("+#") != std::string::npos;
  return name.empty() || names_many ? std::nullopt : std::optional(visits().shard_of(name));
}

Outcome<void> Call::catch_up(const Route& route) {
  if (!route.reads_replicas) {
    return {};
  }
  // During an outage, a read does not wait.
  const bool is_change = route.method != "GET";
  has_caught_up_ = false;
  if (is_change || is_ready()) {
    const auto current = visits().catch_up(host().now() + kCatchUpTime, only_shard(route));
    has_caught_up_ = current.has_value();
    why_behind_ = current ? "" : ' ' + current.error().detail;
  }
  if (is_change && !*has_caught_up_) {
    return problem(
        kUnavailable,
        "Nothing is changed. This node cannot confirm that it has all that was acknowledged." +
            why_behind_ + " Try again, or at another node.");
  }
  return {};
}

Outcome<std::string> Call::filter_in_tenant() const {
  if (text("tenant").empty()) {
    return text("filter");
  }
  const std::shared_ptr<const tenancy::Tenants> tenants = host().access()->tenants;
  const tenancy::Tenant* tenant = tenants->find(text("tenant"));
  if (tenant == nullptr) {
    return problem(kNotFound, std::string(kNoSuchTenant));
  }
  // A # right behind the root would also match the level above it.
  return tenant->root + (text("filter").empty() || text("filter") == "#" ? "+/#" : text("filter"));
}

void Call::note_if_behind(std::vector<Missing>& missing) const {
  if (!(has_caught_up_.has_value() ? *has_caught_up_ : is_ready())) {
    missing.push_back(
        {own_name(),
         "It is not ready or is behind, so what it has stored may be out of date." + why_behind_});
  }
}

Outcome<void> Call::require(membership::Feature feature) const {
  if (!host().has(feature)) {
    return problem(kRefused, "Nothing is changed. " + describe_lack(feature));
  }
  return {};
}

Outcome<void> Call::raise_level() const {
  for (const Member& member : host().members()) {
    if (member.is_earlier) {
      return problem(kRefused, "Every node must know this change. Node " + member.name +
                                   " runs an earlier version.");
    }
  }
  bool is_raised = !host().shape().is_clustered;
  for (const Instant until = host().now() + kChangeTime / 2; !is_raised;) {
    if (!visits().service([&] { is_raised = host().steering()->raise_level(); }) ||
        (!is_raised && !visits().pause(until))) {
      return problem(kUnavailable,
                     "Nothing is changed. The cluster has not raised its feature level, for which "
                     "it needs a majority. `godwit cluster status` says what it waits for.");
    }
  }
  return {};
}

std::unexpected<Problem> Call::bad_cursor() {
  return problem(kInvalid, "`cursor` must be the field `next` of a page of this list.");
}

Outcome<std::string> Call::cursor() const {
  const auto bytes = from_base64(with_letters_swapped(text("cursor"), "-_~", "+/="));
  return bytes ? Outcome<std::string>(std::string(as_text(*bytes))) : bad_cursor();
}

std::string cursor_for(std::string_view text) {
  return with_letters_swapped(to_base64(as_bytes(text)), "+/=", "-_~");
}

std::string sentences_about(const std::vector<Missing>& missing) {
  std::string text;
  for (const Missing& one : missing) {
    text += " Node " + one.node + ": " + one.reason;
  }
  return text;
}

}  // namespace godwit::admin
