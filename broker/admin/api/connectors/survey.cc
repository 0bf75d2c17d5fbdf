#include "broker/admin/api/connectors/survey.h"

#include <algorithm>
#include <utility>

#include "broker/connector/session/parts.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::admin {

namespace {

using SeenParts = std::map<std::string, PartSighting>;

void add_up(const std::string& name, SeenParts& all, Sighting& whole) {
  std::uint64_t count = 1;
  for (const auto& [its_name, one] : all) {
    count = std::max(count, one.status.parts);
  }
  const connector::Status known = all.begin()->second.status;
  std::vector<connector::Status> statuses;
  for (std::uint8_t index = 0; index < std::min<std::uint64_t>(count, mqtt::kPartsMax); ++index) {
    const std::string its_name = connector::name_of_part(name, index);
    const PartSighting unseen{{its_name, known.kind, known.source, known.definition}, {}};
    whole.parts.push_back(all.try_emplace(its_name, unseen).first->second);
    statuses.push_back(whole.parts.back().status);
  }
  whole.status = connector::sum_of(statuses);
  whole.status.parts = count;
  whole.node = std::ranges::find_if(all, [](const auto& one) {
                 return !one.second.node.empty();
               })->second.node;
}

bool holds_for_all(const std::function<bool(const Sighting&)>& condition, Sighting seen) {
  return condition(seen) &&
         std::ranges::all_of(std::exchange(seen.parts, {}), [&](const auto& part) {
           seen.status = part.status;
           return condition(seen);
         });
}

}  // namespace

ConnectorSurvey survey_connectors(const Call& call, bool takes_part) {
  const std::string asked = call.text("name");
  auto gathered =
      call.ask(ConnectorsQuestion{takes_part ? std::string(connector::whole_of(asked)) : asked});
  ConnectorSurvey survey{.missing = std::move(gathered.missing)};
  std::map<std::string, SeenParts> parts;
  for (auto& [node, statuses] : gathered.replies) {
    for (connector::Status& status : statuses) {
      const std::string name(connector::whole_of(status.name));
      survey.connectors[name].sources.insert(status.source);
      PartSighting& seen = parts[name][status.name];
      // Two nodes may claim a connector while the leader changes. The higher `taken` is newer.
      if (seen.node.empty() || std::pair(status.is_owner, status.taken) >
                                   std::pair(seen.status.is_owner, seen.status.taken)) {
        seen = {std::move(status), node};
      }
    }
  }
  for (auto& [name, all] : parts) {
    add_up(name, all, survey.connectors[name]);
  }
  return survey;
}

Outcome<Sighting> find_connector(const Call& call, bool takes_part) {
  const ConnectorSurvey survey = survey_connectors(call, takes_part);
  if (!survey.connectors.empty()) {
    return survey.connectors.begin()->second;
  }
  if (survey.missing.empty()) {
    return problem(kNotFound, "There is no connector of this name.");
  }
  return problem(kUnavailable, "The connector is not found, but a part is missing." +
                                   sentences_about(survey.missing));
}

bool pause_between_surveys(const Call& call, Instant until) {
  constexpr Duration kSurveyPause = std::chrono::milliseconds(50);
  for (const Instant again = call.host().now() + kSurveyPause; call.visits().pause(again);) {
  }
  return call.visits().pause(until);
}

Outcome<Sighting> await_connector(const Call& call,
                                  const std::function<bool(const Sighting&)>& condition,
                                  std::string otherwise) {
  for (const Instant until = call.host().now() + kChangeTime;;) {
    ConnectorSurvey survey = survey_connectors(call);
    Sighting& seen = survey.connectors[call.text("name")];
    seen.missing = survey.missing;
    if (holds_for_all(condition, seen)) {
      return seen;
    }
    if (!pause_between_surveys(call, until)) {
      otherwise += seen.status.is_owner ? "" : " It has no owner.";
      otherwise += sentences_about(survey.missing);
      otherwise +=
          seen.status.last_error.empty() ? "" : " Its last error: " + seen.status.last_error;
      return problem(kUnconfirmed, std::move(otherwise));
    }
  }
}

std::set<std::string> find_settled_connectors(const Call& call) {
  const auto is_stuck = [](const PartSighting& part) {
    const connector::Status& its = part.status;
    return !its.is_subscribed && (its.state == "blocked" || its.state == "undefined");
  };
  std::set<std::string> settled;
  if (pause_between_surveys(call, kNever)) {
    for (const auto& [name, seen] : survey_connectors(call).connectors) {
      if (seen.status.is_subscribed || std::ranges::any_of(seen.parts, is_stuck)) {
        settled.insert(name);
      }
    }
  }
  return settled;
}

std::string session_of_connector(const std::string& name) {
  return std::string(mqtt::kConnectorPrefix) + name;
}

std::string session_of_part(const Call& call, const std::string& name, std::uint8_t index) {
  return mqtt::id_of_part(session_of_connector(name), index,
                          [&](std::string_view id) { return call.visits().hash_of(id); });
}

Outcome<std::optional<session::SessionFacts>> stored_connector(const Call& call,
                                                               ShardReader& shards,
                                                               const std::string& id) {
  const auto holder = shards.ask(call.visits().shard_of(id).value(), AddresseeQuestion{id});
  if (!holder) {
    return fail(holder.error());
  }
  if (!holder->is_connector()) {
    return std::nullopt;
  }
  const auto holding =
      shards.ask(call.visits().shard_of(id).value(), HoldingQuestion{{.client_id = id}});
  if (!holding) {
    return fail(holding.error());
  }
  return *holding ? std::optional((*holding)->session) : std::nullopt;
}

}  // namespace godwit::admin
