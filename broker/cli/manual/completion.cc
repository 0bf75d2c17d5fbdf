#include "broker/cli/manual/completion.h"

#include <fmt/format.h>

#include <iterator>
#include <string_view>

#include "broker/cli/manual/completion_values.h"

namespace godwit::cli {
namespace {

// The script's tables use these markers for kinds of values.
constexpr std::string_view kFiles = "<files>";
constexpr std::string_view kFolders = "<folders>";
constexpr std::string_view kOptionNames = "<options>";

constexpr std::string_view kFunctions = R"(
# $1: what fits; $2: the beginning of the word.
_godwit_values() {
  case $1 in
    '<files>')
      mapfile -t COMPREPLY < <(compgen -f -- "$2")
      compopt -o filenames 2>/dev/null || true
      ;;
    '<folders>')
      mapfile -t COMPREPLY < <(compgen -d -- "$2")
      compopt -o filenames 2>/dev/null || true
      ;;
    '<options>')
      mapfile -t COMPREPLY < <(compgen -S = -W "$_godwit_options" -- "$2")
      compopt -o nospace 2>/dev/null || true
      ;;
    *)
      mapfile -t COMPREPLY < <(compgen -W "$1" -- "$2")
      ;;
  esac
}

_godwit() {
  local path=godwit flag= word at
  local current=${COMP_WORDS[COMP_CWORD]}
  for ((at = 1; at < COMP_CWORD; ++at)); do
    word=${COMP_WORDS[at]}
    if [[ $word == = ]]; then
      continue # bash parts --flag=value into three words.
    elif [[ -n $flag ]]; then
      flag=
    elif [[ -n ${_godwit_flag_values["$path $word"]+set} ]]; then
      flag="$path $word"
    elif [[ -n ${_godwit_subcommands["$path"]+set} &&
      " ${_godwit_subcommands["$path"]} " == *" $word "* ]]; then
      path="$path $word"
    fi
  done
  if [[ $current == = ]]; then
    current=
  fi
  COMPREPLY=()
  if [[ -n $flag ]]; then
    _godwit_values "${_godwit_flag_values["$flag"]}" "$current"
  elif [[ $current == -* ]]; then
    _godwit_values "${_godwit_flags["$path"]}" "$current"
  elif [[ -n ${_godwit_subcommands["$path"]+set} ]]; then
    _godwit_values "${_godwit_subcommands["$path"]}" "$current"
  else
    _godwit_values "${_godwit_arguments["$path"]-}" "$current"
  fi
}

complete -F _godwit godwit
)";

std::string values_of(const ArgumentInfo& argument) {
  switch (completed_by(argument)) {
    case CompletedBy::kChoices:
      return word_list(argument.choices);
    case CompletedBy::kFiles:
      return std::string(kFiles);
    case CompletedBy::kFolders:
      return std::string(kFolders);
    case CompletedBy::kOptionNames:
      return std::string(kOptionNames);
    case CompletedBy::kNothing:
      break;
  }
  return "";
}

// The keys of the script's tables are a command, or a command and a flag.
struct Tables {
  std::string subcommands;
  std::string flags;
  std::string flag_values;
  std::string arguments;
};

void add_row(std::string& table, std::string_view key, std::string_view value) {
  fmt::format_to(std::back_inserter(table), "  ['{}']='{}'\n", key, value);
}

void add_command(const CommandInfo& command, Tables& tables) {
  std::vector<std::string> words;
  for (const CommandInfo& below : command.subcommands) {
    words.push_back(last_word(below));
    add_command(below, tables);
  }
  if (!words.empty()) {
    add_row(tables.subcommands, command.name, word_list(words));
  }
  std::vector<std::string> flags;
  for (const ArgumentInfo& flag : command.flags) {
    for (const std::string& name : flag.names) {
      flags.push_back(name);
      if (flag.takes_value()) {
        add_row(tables.flag_values, fmt::format("{} {}", command.name, name), values_of(flag));
      }
    }
  }
  add_row(tables.flags, command.name, word_list(flags));
  // If the arguments allow both files and choices, files are offered: there are more of them.
  std::string arguments;
  for (const ArgumentInfo& argument : command.arguments) {
    const std::string values = values_of(argument);
    arguments = arguments == kFiles ? arguments : values.empty() ? arguments : values;
  }
  if (!arguments.empty()) {
    add_row(tables.arguments, command.name, arguments);
  }
}

}  // namespace

std::string bash_completion(const CommandInfo& root) {
  Tables tables;
  add_command(root, tables);
  return fmt::format(
             "# Completion of godwit in bash. Made by `godwit completion bash`.\n\n"
             "declare -gA _godwit_subcommands=(\n{})\ndeclare -gA _godwit_flags=(\n{})\n"
             "declare -gA _godwit_flag_values=(\n{})\ndeclare -gA _godwit_arguments=(\n{})\n"
             "declare -g _godwit_options='{}'\n",
             tables.subcommands, tables.flags, tables.flag_values, tables.arguments,
             word_list(completed_option_names())) +
         std::string(kFunctions);
}

}  // namespace godwit::cli
