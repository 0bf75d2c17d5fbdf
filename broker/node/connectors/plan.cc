#include "broker/node/connectors/plan.h"

#include <algorithm>
#include <utility>

#include "broker/config/connectors.h"
#include "broker/connector/checks.h"

namespace godwit::node {

Result<void> check_beside(const connector::Definition& definition, const ConnectorPlan& plan) {
  for (const auto& [name, other] : plan) {
    if (name != definition.name && other.task &&
        connector::share_a_session(definition, other.task->definition)) {
      return fail(Error{"client_id: the connector " + name + " has the same one at that broker"});
    }
  }
  return {};
}

ConnectorPlan plan_connectors(const config::Config& config,
                              std::span<const connector::Record> records) {
  const config::ConnectorSettings& settings = config.connector_settings;
  const connector::Definition letters{.name = std::string(kLettersName),
                                      .out = {std::string(mqtt::kDeadPrefix) + "#"},
                                      .queue_messages_max = settings.dead_messages_max,
                                      .queue_bytes_max = settings.dead_bytes_max};
  ConnectorPlan plan;
  for (const connector::Definition& one : config.connectors) {
    plan[one.name] = {
        runner::Task{one, letters}, {}, "file", config::connector_json(one, settings)};
  }
  for (const connector::Record& record : records) {
    if (!record.definition.empty()) {
      Planned& planned = plan[record.name] = {{}, {}, "api", record.definition};
      if (auto read = config::connector_from_json(record.name, record.definition, settings)) {
        planned.task = {*std::move(read), letters};
      } else {
        planned.problem = read.error().front().text;
      }
    }
    if (const auto found = plan.find(record.name); found != plan.end() && found->second.task) {
      found->second.task->is_paused =
          record.is_paused && found->second.task->definition.kind != connector::Kind::kHistory;
    }
  }
  for (auto& [name, planned] : plan) {
    if (planned.task && planned.source == "api") {
      if (const auto fits = check_beside(planned.task->definition, plan); !fits) {
        planned.task.reset();
        planned.problem = fits.error().text;
      }
    }
  }
  const auto makes_letters = [](const front::QueueRule& rule) { return rule.limits.dead_letters; };
  if (!plan.empty() || std::ranges::any_of(config.queues, makes_letters)) {
    plan[letters.name].task = {letters, letters};
  }
  return plan;
}

}  // namespace godwit::node
