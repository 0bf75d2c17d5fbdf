// Joins the connectors of the file and of the API to the list of those that should run.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "broker/config/config.h"
#include "broker/connector/control.h"
#include "broker/connector/runner/surroundings.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::node {

// The queue of dead letters is planned as a connector of this name.
inline constexpr std::string_view kLettersName =
    mqtt::kDeadLetterSession.substr(mqtt::kConnectorPrefix.size());

struct Planned {
  std::optional<runner::Task> task;  // It is empty if this node does not allow the definition.
  std::string problem;               // It then says why.
  std::string source;                // These two are as in connector::Status.
  std::string definition;
};
using ConnectorPlan = std::map<std::string, Planned, std::less<>>;

// Refuses a bridge that would take the remote session of another one, and discard its messages.
[[nodiscard]] Result<void> check_beside(const connector::Definition& definition,
                                        const ConnectorPlan& plan);

[[nodiscard]] ConnectorPlan plan_connectors(const config::Config& config,
                                            std::span<const connector::Record> records);

}  // namespace godwit::node
