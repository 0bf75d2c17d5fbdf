// These routes show, test and change connectors.
#include <fmt/format.h>

#include "base/encoding/base64.h"
#include "broker/admin/api/connectors/connector_changes.h"
#include "broker/admin/api/connectors/skip.h"
#include "broker/admin/api/connectors/survey.h"
#include "broker/admin/api/masked_options.h"

namespace godwit::admin {

struct ConnectorFacts : connector::Status {
  std::optional<std::string> owner;
};
GODWIT_FIELDS(ConnectorFacts, name, kind, source, owner, state, is_subscribed, last_error,
              last_error_milliseconds, taken, delivered, filtered, waiting, dead, missing,
              missing_qos0, waiting_bytes, oldest_age_seconds, first_id, first_topic, received, lag,
              parts, kept, kept_bytes, kept_seconds);

struct ConnectorPart {
  std::string name;
  std::string client_id;
  std::optional<std::string> owner;
  std::string state;
  std::uint64_t waiting = 0;
};
GODWIT_FIELDS(ConnectorPart, name, client_id, owner, state, waiting);

struct ConnectorDetails : ConnectorFacts {
  std::vector<ConnectorPart> each_part = {};  // It is empty unless there are several.
};
template <>
struct Fields<ConnectorDetails> {
  static constexpr std::string_view kName = "ConnectorDetails";
  template <class Visit>
  static void each(const ConnectorDetails& self, const Visit& visit) {
    Fields<ConnectorFacts>::each(self, visit);
    visit("definition", ObjectText{self.definition});
    visit("each_part", self.each_part);
  }
};

struct ConnectorTried : connector::Tried {};
GODWIT_FIELDS(ConnectorTried, outcome, error, topic, payload, columns);

namespace {

// This is a little more than connector::Control::test may take.
constexpr Duration kTrialAnswerTime = std::chrono::seconds(13);

// The backlog of a part without an owner is read in its shard.
ConnectorDetails describe_connector(const Call& call, ShardReader& shards, const Sighting& seen) {
  ConnectorDetails facts{{seen.status, std::nullopt}};
  if (seen.status.is_owner) {
    facts.owner = seen.node;
  } else {
    facts.state = "unowned";
  }
  for (const auto& [status, node] : seen.parts) {
    const auto index = static_cast<std::uint8_t>(facts.each_part.size());
    ConnectorPart& part = facts.each_part.emplace_back(ConnectorPart{
        status.name, session_of_part(call, facts.name, index), node, status.state, status.waiting});
    if (status.is_owner) {
      continue;
    }
    part.owner.reset();
    part.state = "unowned";
    if (const auto stored = stored_connector(call, shards, part.client_id); !stored) {
      facts.last_error = "The backlog is unknown. " + stored.error().detail;
    } else if (*stored && facts.kind == "history") {
      facts.kept += (*stored)->queue.messages;
      facts.kept_bytes += (*stored)->queue.bytes;
    } else if (*stored) {
      const session::QueueFacts& queue = (*stored)->queue;
      part.waiting = queue.messages + queue.in_flight;
      facts.waiting += part.waiting;
      facts.waiting_bytes += queue.bytes;
    }
  }
  facts.each_part.resize(seen.parts.size() > 1 ? seen.parts.size() : 0);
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

Outcome<Page<ConnectorFacts>> list_histories(const Call& call) {
  auto page = list_connectors(call);
  if (page) {
    std::erase_if(page->items, [](const ConnectorFacts& one) { return one.kind != "history"; });
  }
  return page;
}

Outcome<ConnectorDetails> show_connector(const Call& call) {
  const auto seen = find_connector(call, true);
  if (!seen) {
    return fail(seen.error());
  }
  ShardReader shards(call);
  ConnectorDetails details = describe_connector(call, shards, *seen);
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

Outcome<ConnectorTried> try_connector(const Call& call) {
  const auto seen = find_connector(call);
  if (!seen) {
    return fail(seen.error());
  }
  connector::Sample sample{call.text("topic"),
                           call.text("encoding") == "base64"
                               ? call.text("payload")
                               : to_base64(as_bytes(call.text("payload"))),
                           {},
                           call.has("select") ? std::optional(call.text("select")) : std::nullopt};
  const Json properties = parse_json(call.text("properties")).value_or(Json::object());
  for (const auto& [name, value] : properties.items()) {
    sample.properties.push_back(
        {name, value.is_string() ? value.get<std::string>() : text_of(value)});
  }
  const auto gathered = call.ask(SampleQuestion{call.text("name"), sample}, seen->node);
  if (gathered.replies.empty()) {
    return problem(kUnavailable, "There is no result." + sentences_about(gathered.missing));
  }
  const SampleReply& reply = gathered.replies.front().second;
  if (reply.fault) {
    return problem(kInvalid, "The message cannot be tried: " + *reply.fault);
  }
  return ConnectorTried{reply.tried};
}

// These routes are about single messages.
std::vector<Route> connector_message_routes(const Parameter& name) {
  return {
      {.method = "POST",
       .path = "connectors/{name}/skip",
       .role = Role::kSteer,
       .command = "connectors skip",
       .summary = "Make a dead letter of the message that holds a connector up",
       .parameters = {name,
                      {.name = "id",
                       .help = "Skip only if this is the connector's first_id",
                       .max = 128},
                      {.name = "count",
                       .type = Parameter::Type::kNumber,
                       .help = "Skip so many messages, but at most those in flight",
                       .min = 1,
                       .max = UINT16_MAX,
                       .fallback = 1}},
       .handler = &kHandler<skip_messages>,
       .reads_replicas = false},
      // The result may show constants of the statement, which other roles do not see.
      {.method = "POST",
       .path = "connectors/{name}/try",
       .role = Role::kAll,
       .command = "connectors try",
       .summary = "Show what a connector would make of a message, without sending it",
       .parameters = {name,
                      {.name = "topic",
                       .type = Parameter::Type::kTopic,
                       .help = "The topic of the message"},
                      {.name = "payload",
                       .help = "Its payload",
                       .is_private = true,
                       .max = std::uint64_t{64} << 10U,
                       .takes_json = true},
                      {.name = "encoding",
                       .type = Parameter::Type::kChoice,
                       .help = "How the payload is written; else as text",
                       .choices = "text base64"},
                      {.name = "properties",
                       .type = Parameter::Type::kObject,
                       .help = "Its user properties, as a JSON object",
                       .is_private = true,
                       .max = std::uint64_t{16} << 10U},
                      {.name = "select",
                       .help = "A statement to try instead of the connector's",
                       .is_private = true,
                       .max = std::uint64_t{32} << 10U}},
       .handler = &kHandler<try_connector>,
       .reads_replicas = false},
  };
}

std::vector<Route> lists() {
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
       .path = "histories",
       .command = "histories list",
       .summary = "List the connectors of the kind history, with what they keep",
       .columns = "name source state parts kept kept_bytes kept_seconds last_error",
       .handler = &kHandler<list_histories>,
       .reads_replicas = false},
  };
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
  const std::vector<Route> own = {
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
  return joined({lists(), own, connector_message_routes(kName)});
}

}  // namespace godwit::admin
