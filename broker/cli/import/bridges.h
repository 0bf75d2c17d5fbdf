// Translates the bridges of a mosquitto.conf into connectors. A bridge that is wrong, or that would
// trust more servers than before, is left out as a whole.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "broker/cli/import/conf.h"

namespace godwit::cli {

struct ImportedBridges {
  std::string tables;                                               // The text of godwit.toml.
  std::vector<std::pair<std::string, std::string>> password_files;  // Name and text.
};

[[nodiscard]] ImportedBridges import_bridges(MosquittoConf& conf, ImportNotes& notes);

}  // namespace godwit::cli
