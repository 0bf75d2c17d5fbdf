#include "broker/admin/api/connectors/skip.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <tuple>

#include "broker/admin/api/connectors/survey.h"

namespace godwit::admin {
namespace {

// A connector that runs names its first message when an attempt fails, or else within this time.
constexpr Duration kNamingTime = std::chrono::seconds(1);
// The whole request ends before `godwit ctl` gives up.
constexpr Duration kSkipTime = std::chrono::seconds(18);

bool has_unnamed_backlog(const PartSighting& part) {
  return part.status.first_id.empty() && part.status.waiting > 0 && part.status.state != "paused";
}

bool is_between_owners(const PartSighting& part) {
  return !part.status.is_owner || (has_unnamed_backlog(part) &&
                                   (part.status.state == "starting" || !part.status.is_subscribed));
}

const PartSighting* part_that_names(const std::string& id, const Sighting& seen) {
  const auto found = std::ranges::find_if(
      seen.parts, [&](const PartSighting& one) { return one.status.first_id == id; });
  return id.empty() || found == seen.parts.end() ? nullptr : &*found;
}

// Returns the message that a skip without an id means, if any. One that is only slow is not chosen
// while the part that is really held up may be on its way to another owner.
std::string choose_message(const Sighting& seen, bool is_settled) {
  const auto fails = [](const connector::Status& part) {
    return part.state == "retrying" || part.state == "blocked";
  };
  const connector::Status& worst =
      std::ranges::max_element(seen.parts, {}, [&](const PartSighting& one) {
        return std::tuple(!one.status.first_id.empty(), one.status.first_id == seen.status.first_id,
                          fails(one.status));
      })->status;
  return is_settled || fails(worst) ? worst.first_id : "";
}

// Returns nothing if the owner has left the messages alone, so that the order may be repeated.
std::optional<Outcome<ConnectorSkipped>> skip_at(const Call& call, const PartSighting& part,
                                                 Instant until) {
  const std::string& id = part.status.first_id;
  const auto gathered = call.ask(SkipQuestion{part.status.name, id, call.number("count")},
                                 part.node, until - call.host().now());
  if (gathered.replies.empty()) {
    return problem(kUnconfirmed, "It is unknown whether a message was skipped." +
                                     sentences_about(gathered.missing));
  }
  const connector::Skipped& reply = gathered.replies.front().second;
  if (reply.is_busy) {
    return problem(kRefused, fmt::format("Nothing is skipped. Node {} is busy with a test or "
                                         "another skip.",
                                         part.node));
  }
  if (reply.is_unconfirmed) {
    return problem(kUnconfirmed,
                   fmt::format("Node {} has not seen the dead letters stored, but they may follow. "
                               "Look at the connector before you repeat this.",
                               part.node));
  }
  if (reply.messages == 0) {
    return std::nullopt;
  }
  return ConnectorSkipped{
      fmt::format(
          "Messages skipped: {}, beginning with {}. `godwit ctl dead list --reason skipped` "
          "shows them.",
          reply.messages, id),
      reply.messages};
}

Outcome<ConnectorSkipped> refuse_skip(const Sighting& seen, const std::string& id,
                                      bool is_settled) {
  if (seen.status.state == "paused") {
    return problem(kRefused, "Nothing is skipped. Resume the connector first.");
  }
  if (!is_settled || part_that_names(id, seen) != nullptr) {
    return problem(kUnavailable,
                   "Nothing is skipped, because no owner has taken the order in time. "
                   "`godwit ctl connectors show NAME` has the connector's state.");
  }
  return problem(kRefused, id.empty()
                               ? "Nothing is skipped, because no message holds the connector up."
                               : "Nothing is skipped, because that message no longer waits first.");
}

}  // namespace

Outcome<ConnectorSkipped> skip_messages(const Call& call) {
  const Instant began = call.host().now();
  std::string id = call.text("id");  // Once it is chosen, no repeated order takes a later message.
  for (Instant settles = began;;) {
    const auto seen = find_connector(call);
    if (!seen) {
      return fail(seen.error());
    }
    const Instant now = call.host().now();
    if (std::ranges::any_of(seen->parts, is_between_owners)) {
      settles = now + kNamingTime;
    }
    const bool is_settled = now >= settles;
    if (id.empty()) {
      id = choose_message(*seen, is_settled);
    }
    const PartSighting* part = part_that_names(id, *seen);
    if (auto outcome = part != nullptr ? skip_at(call, *part, began + kSkipTime) : std::nullopt) {
      return *std::move(outcome);
    }
    const bool may_be_named = !id.empty() && std::ranges::any_of(seen->parts, has_unnamed_backlog);
    if ((part == nullptr && is_settled && !may_be_named) ||
        !pause_between_surveys(call, began + kChangeTime)) {
      return refuse_skip(*seen, id, is_settled);
    }
  }
}

}  // namespace godwit::admin
