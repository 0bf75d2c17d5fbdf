// Builds a valid Config from its sources: reads the file, lets later sources override earlier ones,
// and checks the combinations of options. The result needs no further check.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/config/config.h"
#include "broker/config/sources/environment.h"
#include "broker/config/sources/origins.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {

// The sources are, in rising order of precedence: defaults, cgroup, profile, file, environment,
// flags.
struct ConfigSources {
  std::optional<std::string> file;  // Overrides the file that the environment names.
  std::vector<Setting> flags = {};
  std::optional<std::string> profile = {};  // Overrides the profile that the environment names.
  Problems problems = {};  // Command line errors, reported together with the others.
  Environment environment = {};
  os::CgroupLimits cgroup = {};
  std::uint32_t processors = 0;     // See Config.
  bool checks_combinations = true;  // Without that, no node may run with the result.
};

struct LoadedConfig {
  Config config;
  Origins origins;
  std::vector<std::string> ignored_variables = {};   // One warning for each ignored variable.
  std::vector<std::string> deprecated_options = {};  // One warning for each that is given.
};

[[nodiscard]] Result<LoadedConfig, Problems> load_config_with_origins(const ConfigSources& sources);
// Loads the configuration without the origins of its values.
[[nodiscard]] Result<Config, Problems> load_config(const ConfigSources& sources);

}  // namespace godwit::config
