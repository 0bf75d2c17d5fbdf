#include "broker/config/load.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/os/user_file.h"
#include "broker/config/checks/check.h"
#include "broker/config/sources/mosquitto_hint.h"
#include "broker/config/sources/profile.h"
#include "broker/config/sources/sizing.h"
#include "broker/config/sources/threads.h"
#include "broker/config/sources/value.h"

namespace godwit::config {
namespace {

constexpr std::size_t kConfigBytesMax = std::size_t{1} << 20U;

void read_file_settings(const std::string& file, std::vector<Setting>& settings,
                        Problems& problems) {
  const Result<std::string> text = os::read_text_file(file, kConfigBytesMax);
  if (!text) {
    problems.push_back(text.error());
    return;
  }
  Problems found;
  read_toml(*text, file, settings, found);
  if (!found.empty()) {
    add_problems(or_mosquitto_hint(std::move(found), *text, file), problems);
  }
}

// Variables override the file, except for default_threads: the service of systemd sets that one for
// everybody.
void add_variables(const std::vector<Setting>& variables, std::vector<Setting>& settings) {
  for (const Setting& variable : variables) {
    settings.insert(variable.option == "default_threads" ? settings.begin() : settings.end(),
                    variable);
  }
}

// `--bind` replaces all plain listeners of the file and the environment.
void drop_replaced_listeners(std::vector<Setting>& settings, const std::vector<Setting>& flags) {
  const bool replaced =
      std::ranges::any_of(flags, [](const Setting& setting) { return setting.origin == "--bind"; });
  if (!replaced) {
    return;
  }
  std::erase_if(settings, [](const Setting& setting) {
    return setting.option == "listener.tcp" || setting.option.starts_with("listener.tcp.");
  });
}

// A message that is larger than a whole queue would be acknowledged and then dropped.
void make_room_for_largest_packet(Config& config, const Origins& origins) {
  constexpr std::size_t kOverheadBytes = std::size_t{1} << 20U;  // Topic, identifiers, bookkeeping.
  session::SessionLimits& limits = config.limits.session;
  if (origins.of("limits.queue_bytes_max") == kDefaultOrigin) {
    limits.queue_bytes_max =
        std::max(limits.queue_bytes_max, limits.codec.maximum_packet_size + kOverheadBytes);
  }
}

// The image sets default_bind for everybody, so it must not open what a profile keeps closed, or a
// broker that asks for no password.
void apply_default_bind(Config& config, Origins& origins) {
  if (config.profile == Profile::kDefault && !config.access.allow_anonymous) {
    config.listeners.tcp.front().bind = config.default_bind;
    origins.note("listener.tcp.bind", 0, origins.of("default_bind"));
  }
}

// A deprecated option sets its successor, unless that is given too.
void apply_deprecated(LoadedConfig& loaded) {
  constexpr std::string_view kOld = "limits.authentication_queue_max";
  constexpr std::string_view kNew = "limits.waiting_logins_max";
  if (loaded.origins.of(kOld) == kDefaultOrigin) {
    return;
  }
  loaded.deprecated_options.push_back(loaded.origins.place(kOld) + " is deprecated; use " +
                                      std::string(kNew));
  if (loaded.origins.of(kNew) == kDefaultOrigin) {
    loaded.config.limits.waiting_logins_max = loaded.config.limits.authentication_queue_max;
    loaded.origins.note(kNew, 0, loaded.origins.of(kOld));
  }
}

Profile choose_profile(const std::optional<std::string>& flag,
                       const std::optional<std::string>& variable, Problems& problems) {
  if (!flag.has_value() && !variable.has_value()) {
    return Profile::kDefault;
  }
  const std::string& name = flag.has_value() ? *flag : *variable;
  const std::optional<Profile> profile = parse_profile(name);
  if (!profile.has_value()) {
    problems.push_back(Error{fmt::format("{}: must be one of {}, not {}",
                                         flag.has_value() ? "--profile" : "GODWIT_PROFILE",
                                         profile_names(), described(name))});
  }
  return profile.value_or(Profile::kDefault);
}

}  // namespace

Result<LoadedConfig, Problems> load_config_with_origins(const ConfigSources& sources) {
  Problems problems = sources.problems;
  std::vector<Setting> settings;
  const EnvironmentSettings environment = read_environment(sources.environment, problems);
  const std::optional<std::string>& file =
      sources.file.has_value() ? sources.file : environment.file;
  if (file.has_value()) {
    read_file_settings(*file, settings, problems);
  }
  add_variables(environment.settings, settings);
  drop_replaced_listeners(settings, sources.flags);
  settings.append_range(sources.flags);

  LoadedConfig loaded;
  Config& config = loaded.config;
  apply_settings(settings, config, loaded.origins, problems);
  config.profile = choose_profile(sources.profile, environment.profile, problems);
  apply_profile(config, loaded.origins);
  apply_deprecated(loaded);
  if (!names_a_listener(settings)) {
    apply_default_bind(config, loaded.origins);
  }
  config.cgroup = sources.cgroup;
  config.processors = sources.processors;
  fit_to_cgroup(config, loaded.origins);
  make_room_for_largest_packet(config, loaded.origins);
  choose_threads(config, loaded.origins);
  if (problems.empty() && sources.checks_combinations) {
    check_combinations(config, loaded.origins, problems);
  }
  if (!problems.empty()) {
    // An ignored variable may explain why a setting is missing.
    for (const std::string& warning : environment.ignored) {
      problems.push_back(Error{"warning: " + warning});
    }
    return fail(std::move(problems));
  }
  loaded.ignored_variables = environment.ignored;
  return loaded;
}

Result<Config, Problems> load_config(const ConfigSources& sources) {
  auto loaded = load_config_with_origins(sources);
  if (!loaded) {
    return fail(std::move(loaded.error()));
  }
  return std::move(loaded->config);
}

}  // namespace godwit::config
