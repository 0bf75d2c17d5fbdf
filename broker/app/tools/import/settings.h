// Translates the limits, the persistence and the log level of a mosquitto.conf.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/app/config/options/table.h"
#include "broker/app/tools/import/conf.h"
#include "broker/app/tools/import/listeners.h"

namespace godwit::app {

// Maps the full names of Godwit's options to their values.
using ImportedSettings = std::map<std::string, OptionValue, std::less<>>;

// `listeners` holds the listeners that are kept.
[[nodiscard]] ImportedSettings import_settings(MosquittoConf& conf,
                                               const std::vector<ImportedListener>& listeners,
                                               ImportNotes& notes);

}  // namespace godwit::app
