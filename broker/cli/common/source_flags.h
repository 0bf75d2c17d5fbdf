// These flags choose a configuration, and all subcommands that need a configuration share them.
// They include every flag that a row of the option table names.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "broker/cli/common/subcommand.h"
#include "broker/config/options/table.h"

namespace godwit::cli {

// This object must not move after `add_to`, because CLI11 keeps references to its values.
class SourceFlags {
 public:
  SourceFlags() = default;
  SourceFlags(const SourceFlags&) = delete;
  SourceFlags& operator=(const SourceFlags&) = delete;

  void add_to(CLI::App& command);

  // Call this after parsing.
  [[nodiscard]] config::ConfigSources sources() const;

 private:
  struct Flag {
    const config::Option* option;
    std::vector<std::string> values;
  };

  void add_flag_of(const config::Option& option, CLI::App& command);

  std::optional<std::string> file_;
  std::optional<std::string> profile_;
  std::vector<std::string> assignments_;
  std::deque<Flag> flags_;  // CLI11 keeps references to the values.
};

}  // namespace godwit::cli
