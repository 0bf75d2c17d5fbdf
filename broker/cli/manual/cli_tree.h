// Describes the CLI11 command tree as plain values. The man page and the shell completions are
// generated from these values, so they cover every subcommand and flag that the parser knows.
#pragma once

#include <string>
#include <vector>

namespace CLI {  // NOLINT(readability-identifier-naming): its library spells it so.
class App;
}  // namespace CLI

namespace godwit::cli {

// A flag or a positional argument.
struct ArgumentInfo {
  std::vector<std::string> names;    // "-c", "--config"; for an argument "FILE".
  std::string placeholder;           // "FILE", "HOST:PORT"; empty if there is no value.
  std::vector<std::string> choices;  // The allowed values, if there is a fixed list.
  std::string group;                 // Group name of flags that subcommands share.
  std::string help;

  [[nodiscard]] bool takes_value() const { return !placeholder.empty(); }
};

struct CommandInfo {
  std::string name;  // The full name, such as "godwit config show".
  std::string help;
  std::string footer;  // Paragraphs separated by empty lines.
  std::vector<ArgumentInfo> arguments;
  std::vector<ArgumentInfo> flags;
  std::vector<CommandInfo> subcommands;
};

// Reads the whole tree. A type name in lower case, such as `trace|debug|info`, is a list of
// choices. A type name in upper case is a placeholder for the value.
[[nodiscard]] CommandInfo read_command(const CLI::App& root);

// Returns "show" for "godwit config show".
[[nodiscard]] std::string last_word(const CommandInfo& command);

}  // namespace godwit::cli
