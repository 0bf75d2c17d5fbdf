// A ConnectorSurvey is what all nodes say about connectors at one moment. The functions block.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "broker/admin/api/call.h"
#include "broker/admin/api/cluster/shard_reader.h"

namespace godwit::admin {

struct PartSighting {
  connector::Status status;  // It is the owner's, if there is one.
  std::string node;          // This node has given the status.
};

// The status is the sum of the parts, and the node is that of the first.
struct Sighting : PartSighting {
  std::vector<PartSighting> parts;
  std::set<std::string> sources;  // Nodes differ while a change spreads, or if their files do.
  std::vector<Missing> missing;   // Only await_connector fills this in.
};

struct ConnectorSurvey {
  std::map<std::string, Sighting> connectors;
  std::vector<Missing> missing;
};

// Asks about the connector that the argument `name` names, or else about all. With
// `takes_part`, the name of a part stands for its connector, because alerts have such names.
[[nodiscard]] ConnectorSurvey survey_connectors(const Call& call, bool takes_part = false);
// Fails if no node knows the connector of the call.
[[nodiscard]] Outcome<Sighting> find_connector(const Call& call, bool takes_part = false);
// Returns false once `until` has passed, or the node stops.
[[nodiscard]] bool pause_between_surveys(const Call& call, Instant until);
// Asks until the condition holds for each part, or fails with kUnconfirmed and the sentence
// `otherwise`. A connector that no node knows has an empty Sighting.
[[nodiscard]] Outcome<Sighting> await_connector(
    const Call& call, const std::function<bool(const Sighting&)>& condition, std::string otherwise);

// Asks after a pause, and returns what SettledFound describes.
[[nodiscard]] std::set<std::string> find_settled_connectors(const Call& call);

[[nodiscard]] std::string session_of_connector(const std::string& name);
[[nodiscard]] std::string session_of_part(const Call& call, const std::string& name,
                                          std::uint8_t index);
// Reads a session in its shard, which needs no owner. Returns nothing if no connector has the id.
[[nodiscard]] Outcome<std::optional<session::SessionFacts>> stored_connector(const Call& call,
                                                                             ShardReader& shards,
                                                                             const std::string& id);

}  // namespace godwit::admin
