// The completion for zsh has one function per command, which describes the command to `_arguments`.

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "broker/cli/manual/completion.h"
#include "broker/cli/manual/completion_values.h"

namespace godwit::cli {
namespace {

constexpr std::string_view kZshScript = R"(#compdef godwit
# Completion of godwit in zsh. Made by `godwit completion zsh`.

_godwit_option_names() {{
  compadd "$@" -S = -- {}
}}
{}
# zsh either loads this file from $fpath as the function, or somebody sources it.
if [[ $funcstack[1] == _godwit ]]; then
  _godwit "$@"
else
  compdef _godwit godwit
fi
)";

constexpr std::string_view kZshSubcommands = R"( \
    '1:command:->command' '*::argument:->argument' && return
  local -a subcommands=({}
  )
  case $state in
    command) _describe command subcommands ;;
    argument) (( $+functions[${{0}}_$line[1]] )) && ${{0}}_$line[1] ;;
  esac)";

// Escapes text for use between single quotes in a zsh specification.
std::string zsh_escaped(std::string_view text) {
  std::string result;
  for (const char letter : text) {
    if (letter == '\'') {
      result += "'\\'";
    } else if (std::string_view("[]:\\").contains(letter)) {
      result += '\\';
    }
    result += letter;
  }
  return result;
}

std::string zsh_action(const ArgumentInfo& argument) {
  switch (completed_by(argument)) {
    case CompletedBy::kChoices:
      return fmt::format("({})", word_list(argument.choices));
    case CompletedBy::kFiles:
      return "_files";
    case CompletedBy::kFolders:
      return "_files -/";
    case CompletedBy::kOptionNames:
      return "_godwit_option_names";
    case CompletedBy::kNothing:
      break;
  }
  return " ";
}

std::string zsh_flag(const ArgumentInfo& flag, const std::string& name) {
  if (!flag.takes_value()) {
    return fmt::format("{}[{}]", name, zsh_escaped(flag.help));
  }
  return fmt::format("*{}{}[{}]:{}:{}", name, name.starts_with("--") ? '=' : '+',
                     zsh_escaped(flag.help), zsh_escaped(flag.placeholder), zsh_action(flag));
}

std::string zsh_functions(const CommandInfo& command) {
  std::string function = command.name;
  std::ranges::replace(function, ' ', '_');
  std::string text = fmt::format(
      "\n_{}() {{\n  local context state state_descr line\n  local -A opt_args\n  _arguments :",
      function);
  for (const ArgumentInfo& flag : command.flags) {
    for (const std::string& name : flag.names) {
      text += fmt::format(" \\\n    '{}'", zsh_flag(flag, name));
    }
  }
  for (const ArgumentInfo& argument : command.arguments) {
    text += fmt::format(" \\\n    ':{}:{}'", zsh_escaped(argument.help), zsh_action(argument));
  }
  std::string described;
  std::string functions_below;
  for (const CommandInfo& below : command.subcommands) {
    described += fmt::format("\n    '{}:{}'", last_word(below), zsh_escaped(below.help));
    functions_below += zsh_functions(below);
  }
  if (!described.empty()) {
    text += fmt::format(kZshSubcommands, described);
  }
  return text + "\n}\n" + functions_below;
}

}  // namespace

std::string zsh_completion(const CommandInfo& root) {
  return fmt::format(kZshScript, word_list(completed_option_names()), zsh_functions(root));
}

}  // namespace godwit::cli
