// These routes show, test and change connectors.
#include <fmt/format.h>

#include "broker/admin/api/connectors/connector_changes.h"
#include "broker/admin/api/connectors/survey.h"
#include "broker/admin/api/masked_options.h"

namespace godwit::admin {

struct ConnectorFacts : connector::Status {
  std::optional<std::string> owner;
};
GODWIT_FIELDS(ConnectorFacts, name, kind, source, owner, state, is_subscribed, last_error,
              last_error_milliseconds, taken, delivered, waiting, dead, missing, waiting_bytes,
              oldest_age_seconds, received);

struct ConnectorDetails : ConnectorFacts {};
template <>
struct Fields<ConnectorDetails> {
  static constexpr std::string_view kName = "ConnectorDetails";
  template <class Visit>
  static void each(const ConnectorDetails& self, const Visit& visit) {
    Fields<ConnectorFacts>::each(self, visit);
    visit("definition", ObjectText{self.definition});
  }
};

namespace {

// This is a little more than connector::Control::test may take.
constexpr Duration kTrialAnswerTime = std::chrono::seconds(13);

ConnectorFacts describe_connector(const Call& call, ShardReader& shards, const Sighting& seen) {
  if (seen.status.is_owner) {
    return {seen.status, seen.node};
  }
  ConnectorFacts facts{seen.status, std::nullopt};
  facts.state = "unowned";
  if (const auto stored = stored_connector(call, shards, session_of_connector(facts.name));
      !stored) {
    facts.last_error = "The backlog is unknown. " + stored.error().detail;
  } else if (*stored) {
    const session::QueueFacts& queue = (*stored)->queue;
    facts.waiting = queue.messages + queue.in_flight;
    facts.waiting_bytes = queue.bytes;
  }
  return facts;
}

Outcome<Page<ConnectorFacts>> list_connectors(const Call& call) {
  const ConnectorSurvey survey = survey_connectors(call);
  Page<ConnectorFacts> page{.missing = survey.missing};
  ShardReader shards(call);
  for (const auto& [name, seen] : survey.connectors) {
    page.items.push_back(describe_connector(call, shards, seen));
  }
  return page;
}

Outcome<ConnectorDetails> show_connector(const Call& call) {
  const auto seen = find_connector(call);
  if (!seen) {
    return fail(seen.error());
  }
  ShardReader shards(call);
  ConnectorDetails details{describe_connector(call, shards, *seen)};
  if (call.who().role != Role::kAll) {
    details.definition = masked_definition(details.definition);
  }
  return details;
}

Outcome<Done> test_connector(const Call& call) {
  const auto chosen = call.chosen_node();
  const auto seen = chosen ? find_connector(call) : fail(chosen.error());
  if (!seen) {
    return fail(seen.error());
  }
  const std::string node = chosen->empty() ? seen->node : *chosen;
  const auto gathered = call.ask(TrialQuestion{call.text("name")}, node, kTrialAnswerTime);
  if (gathered.replies.empty()) {
    return problem(kUnavailable, "The test has no result." + sentences_about(gathered.missing));
  }
  if (const auto& fault = gathered.replies.front().second) {
    return problem(kRefused, fmt::format("The test has failed at node {}: {}", node, *fault));
  }
  return Done{fmt::format(
      "Node {} reaches the target. No message was sent{}.", node,
      seen->status.kind == "webhook" ? ", so path, login and signature are not checked" : "")};
}

}  // namespace

std::vector<Route> connector_routes() {
  constexpr Parameter kName{
      .name = "name", .help = "The name of the connector", .is_required = true, .max = 48};
  // The options stay out of the log, because a URL or a refused option may hold a secret.
  constexpr Parameter kOptions{.name = "options",
                               .type = Parameter::Type::kObject,
                               .help = "All options, as in [[connector]]",
                               .is_required = true,
                               .is_private = true,
                               .max = std::uint64_t{64} << 10U};
  return {
      {.method = "GET",
       .path = "connectors",
       .command = "connectors list",
       .summary = "List the connectors with owner, state, backlog and last error",
       .columns =
           "name kind source owner state delivered waiting dead oldest_age_seconds last_error",
       .handler = &kHandler<list_connectors>,
       .reads_replicas = false},
      {.method = "GET",
       .path = "connectors/{name}",
       .command = "connectors show",
       .summary = "Show a connector's definition, and what has become of the messages it has taken",
       .parameters = {kName},
       .handler = &kHandler<show_connector>,
       .reads_replicas = false},
      {.method = "PUT",
       .path = "connectors/{name}",
       .role = Role::kAll,
       .command = "connectors set",
       .summary = "Define a connector on all nodes; this replaces any definition of that name",
       .parameters = {kName, kOptions},
       .handler = &kHandler<set_connector>},
      {.method = "POST",
       .path = "connectors/{name}/pause",
       .role = Role::kSteer,
       .command = "connectors pause",
       .summary = "Stop a connector, while its queue goes on taking messages",
       .parameters = {kName},
       .handler = &kHandler<pause_connector>},
      {.method = "POST",
       .path = "connectors/{name}/resume",
       .role = Role::kSteer,
       .command = "connectors resume",
       .summary = "End a pause, or make a connector that has failed try again at once",
       .parameters = {kName},
       .handler = &kHandler<resume_connector>},
      {.method = "DELETE",
       .path = "connectors/{name}",
       .role = Role::kAll,
       .command = "connectors remove",
       .summary = "Remove a connector and discard its backlog, unless the file defines it",
       .parameters = {kName},
       .handler = &kHandler<remove_connector>},
      {.method = "POST",
       .path = "connectors/{name}/test",
       .role = Role::kSteer,
       .command = "connectors test",
       .summary = "Try to reach a connector's target, without sending a message",
       .parameters = {kName, {.name = "node", .help = "The node that tries; else the owner"}},
       .handler = &kHandler<test_connector>,
       .reads_replicas = false},
  };
}

}  // namespace godwit::admin
