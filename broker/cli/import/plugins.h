// Finds the plugins of a listener. Those of Mosquitto 2.1 that take the place of an option are
// known by the names of their libraries.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "broker/cli/import/conf.h"

namespace godwit::cli {

struct MosquittoPlugin {
  const Directive* line = nullptr;  // It puts the plugin to use.
  // "password_file", "acl_file" or "persistence". Empty: the plugin may have decided anything.
  std::string_view stands_for;
};

// The result includes the global plugins.
[[nodiscard]] std::vector<MosquittoPlugin> take_plugins(MosquittoConf& conf, std::size_t listener);

// Returns the line that names the file of a plugin for passwords or for an ACL, or null.
[[nodiscard]] const Directive* take_plugin_file(MosquittoConf& conf, const MosquittoPlugin& plugin,
                                                ImportNotes& notes);

}  // namespace godwit::cli
