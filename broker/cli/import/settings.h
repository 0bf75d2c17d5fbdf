// Translates the limits, the persistence and the log level of a mosquitto.conf.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/cli/import/conf.h"
#include "broker/cli/import/listeners.h"
#include "broker/config/options/table.h"

namespace godwit::cli {

// Maps the full names of Godwit's options to their values.
using ImportedSettings = std::map<std::string, config::OptionValue, std::less<>>;

// `listeners` holds the listeners that are kept.
[[nodiscard]] ImportedSettings import_settings(MosquittoConf& conf,
                                               const std::vector<ImportedListener>& listeners,
                                               ImportNotes& notes);

}  // namespace godwit::cli
