// A setting is one value that one source (a file, the environment, a flag) gives to an option.
// Sources produce settings in rising order of precedence. `apply_settings` validates them against
// the option table, so every source has the same rules and the same messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.h"
#include "broker/config/options/table.h"
#include "broker/config/sources/origins.h"

namespace godwit::config {

inline void add_problems(const Problems& more, Problems& problems) { problems.append_range(more); }

// Untyped text gets its type from the option. It comes from sources such as the command line, where
// everything is text.
struct Untyped {
  std::string text;
};

// Stands is not a value: it says that an instance of a repeatable section exists, even if it is
// empty. Setting::option is then the name of the section.
struct Stands {};

using RawValue = std::variant<bool, std::int64_t, double, std::string, Texts, Untyped, Stands>;

struct Setting {
  std::string option;
  std::size_t instance = 0;  // The index of the instance in a repeatable section.
  RawValue value;
  std::string origin;       // "godwit.toml:12", "--set"
  std::string base_folder;  // The base of relative paths; empty means the working directory.
};

// Parses the text of a TOML file. `file_name` is used only for messages and relative paths.
void read_toml(std::string_view text, const std::string& file_name, std::vector<Setting>& settings,
               Problems& problems);

// InstanceOf is a name split into option and instance: "listener.tcp.1.bind" is the second
// listener's "listener.tcp.bind". `find_instance` does not check that the option exists.
struct InstanceOf {
  std::string option;
  std::size_t instance = 0;
};
[[nodiscard]] Result<InstanceOf> find_instance(std::string_view dotted);

// Reads "name=value" of --set.
void read_assignment(std::string_view assignment, const std::string& origin,
                     std::vector<Setting>& settings, Problems& problems);

// Returns whether a setting belongs to a listener of any kind.
[[nodiscard]] bool names_a_listener(const std::vector<Setting>& settings);

// Applies the settings in order, so a later one wins. Records where each value came from.
void apply_settings(const std::vector<Setting>& settings, Config& config, Origins& origins,
                    Problems& problems);

// Returns the option that the user may have meant by `name`, or null if no name is similar. More
// than four edits are not a typing error.
[[nodiscard]] const Option* nearest_option(std::string_view name, std::size_t edits_max = 4);
// Returns "unknown option a.b", with the most similar option that exists.
[[nodiscard]] std::string unknown_option_text(std::string_view name);

}  // namespace godwit::config
