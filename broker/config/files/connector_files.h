// Tries the files that connectors name. A connector reads them at each attempt, so a bad one
// fails `godwit config check` but does not stop the start.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "broker/config/config.h"
#include "broker/config/sources/origins.h"

namespace godwit::config {

struct ConnectorFindings {
  Problems problems;
  std::vector<std::string> doubts;
};
[[nodiscard]] ConnectorFindings check_connector_files(const Config& config, const Origins& origins);

// A missing `connectors.files_folder` is only a warning, because no connector may need it yet.
[[nodiscard]] std::vector<std::string> files_folder_warnings(const Config& config);

}  // namespace godwit::config
