#include "broker/config/files/connector_files.h"

#include <filesystem>

#include "base/os/user_file.h"
#include "broker/config/options/table.h"

namespace godwit::config {

Problems check_connector_files(const Config& config, const Origins& origins) {
  constexpr std::size_t kConnectorFileBytesMax = std::size_t{4} << 20U;
  Problems problems;
  // An edge node runs no connector, and needs none of their secrets.
  for (std::size_t at = 0; at < config.connectors.size() && !config.cluster.is_edge(); ++at) {
    for (const Option& option : options()) {
      if (!option.name.starts_with("connector.") || !is_path(option.type)) {
        continue;
      }
      const auto path = std::get<std::string>(option.field.read(config, at));
      if (path.empty()) {
        continue;
      }
      if (const auto text = os::read_text_file(path, kConnectorFileBytesMax); !text) {
        problems.push_back(Error{origins.place(option.name, at) + ": " + text.error().text});
      }
    }
  }
  return problems;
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
