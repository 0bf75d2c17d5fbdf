// Compares the running configuration with a reloaded one, and sorts the differences into those that
// apply at once and those that need a restart. The functions are pure; the caller acts on them.
#pragma once

#include <string>
#include <vector>

#include "broker/config/config.h"

namespace godwit::config {

// Values are formatted as in `godwit config show`; a secret is "***".
struct OptionChange {
  std::string name;  // "listener.tls.1.key_file", or "listener.tls" if the list's length differs.
  std::string before;
  std::string after;
};

struct ConfigChanges {
  std::vector<OptionChange> reloadable;
  std::vector<OptionChange> restart;
};

// Returns the changes in the order of the option table. If two lists differ in length, only the
// instances that both have are compared.
[[nodiscard]] ConfigChanges compare_configs(const Config& running, const Config& wanted);

// Returns the running configuration with the reloadable options of `wanted`. The result mixes old
// and new values, so the caller must check it with check_combinations.
[[nodiscard]] Config with_reloadable(Config running, const Config& wanted);

}  // namespace godwit::config
