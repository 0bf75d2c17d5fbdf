// `godwit import mosquitto` translates Mosquitto's files into ours.
//
// Thread: main. It reads and writes files.
#pragma once

#include <string>

#include "base/result.h"
#include "broker/app/cli/cli.h"
#include "broker/app/config/sources/setting.h"

namespace godwit::app {

// Writes the files, and returns what the user has to be told about them. Nothing is written if an
// input is wrong, if the result would not pass `godwit config check`, or if an existing file may
// not be replaced.
[[nodiscard]] Result<std::string, Problems> import_mosquitto(const ImportCommand& command);

}  // namespace godwit::app
