#include "broker/admin/api/connectors/survey.h"

#include <utility>

#include "broker/mqtt/text/connector_names.h"

namespace godwit::admin {

ConnectorSurvey survey_connectors(const Call& call) {
  auto gathered = call.ask(ConnectorsQuestion{call.text("name")});
  ConnectorSurvey survey{.missing = std::move(gathered.missing)};
  for (auto& [node, statuses] : gathered.replies) {
    for (connector::Status& status : statuses) {
      Sighting& seen = survey.connectors[status.name];
      seen.sources.insert(status.source);
      // Two nodes may claim a connector while the leader changes. The higher `taken` is newer.
      if (seen.node.empty() || std::pair(status.is_owner, status.taken) >
                                   std::pair(seen.status.is_owner, seen.status.taken)) {
        seen.status = std::move(status);
        seen.node = node;
      }
    }
  }
  return survey;
}

Outcome<Sighting> find_connector(const Call& call) {
  const ConnectorSurvey survey = survey_connectors(call);
  if (!survey.connectors.empty()) {
    return survey.connectors.begin()->second;
  }
  if (survey.missing.empty()) {
    return problem(kNotFound, "There is no connector of this name.");
  }
  return problem(kUnavailable, "The connector is not found, but a part is missing." +
                                   sentences_about(survey.missing));
}

Outcome<Sighting> await_connector(const Call& call,
                                  const std::function<bool(const Sighting&)>& condition,
                                  std::string otherwise) {
  constexpr Duration kSurveyPause = std::chrono::milliseconds(50);
  for (const Instant until = call.host().now() + kChangeTime;;) {
    ConnectorSurvey survey = survey_connectors(call);
    Sighting& seen = survey.connectors[call.text("name")];
    seen.missing = survey.missing;
    if (condition(seen)) {
      return seen;
    }
    if (!call.visits().pause(until)) {
      otherwise += seen.status.is_owner ? "" : " It has no owner.";
      otherwise += sentences_about(survey.missing);
      otherwise +=
          seen.status.last_error.empty() ? "" : " Its last error: " + seen.status.last_error;
      return problem(kUnconfirmed, std::move(otherwise));
    }
    for (const Instant again = call.host().now() + kSurveyPause; call.visits().pause(again);) {
    }
  }
}

std::string session_of_connector(const std::string& name) {
  return std::string(mqtt::kConnectorPrefix) + name;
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
