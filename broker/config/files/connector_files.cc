#include "broker/config/files/connector_files.h"

#include <filesystem>

#include "broker/connector/checks.h"
#include "broker/outbound/reader/files.h"

namespace godwit::config {

ConnectorFindings check_connector_files(const Config& config, const Origins& origins) {
  ConnectorFindings found;
  // An edge node runs no connector, and needs none of their secrets.
  for (std::size_t at = 0; at < config.connectors.size() && !config.cluster.is_edge(); ++at) {
    const connector::Definition& definition = config.connectors[at];
    const auto credentials = reader::read_credentials(connector::files_of(definition));
    reader::Flaws flaws = credentials ? reader::Flaws() : credentials.error();
    if (const auto obstacle = connector::obstacle_of(definition)) {
      flaws.push_back(*obstacle);
    }
    for (const outbound::Flaw& flaw : flaws) {
      found.problems.push_back(
          {origins.place("connector." + std::string(flaw.option), at) + ": " + flaw.text});
    }
    reader::Flaws doubts = connector::doubts_about(definition);
    if (credentials) {
      doubts.append_range(credentials->doubts);
    }
    for (const outbound::Flaw& doubt : doubts) {
      found.doubts.push_back("connector " + definition.name + ": " + doubt.sentence());
    }
  }
  return found;
}

std::vector<std::string> files_folder_warnings(const Config& config) {
  const std::string& folder = config.connector_settings.files_folder;
  std::error_code error;
  if (folder.empty() || config.cluster.is_edge() || std::filesystem::is_directory(folder, error)) {
    return {};
  }
  return {"connectors.files_folder " + folder + ": " + (error ? error.message() : "is no folder") +
          "; a connector that names a file in it fails on this node"};
}

}  // namespace godwit::config
