// The completion for fish has one `complete` for each subcommand, flag and argument.

#include <fmt/format.h>

#include <string_view>

#include "broker/cli/manual/completion.h"
#include "broker/cli/manual/completion_values.h"

namespace godwit::cli {
namespace {

constexpr std::string_view kFishScript =
    R"(# Completion of godwit in fish. Made by `godwit completion fish`.

# Succeeds if the words so far name exactly the given command.
function __godwit_is
    set -l path godwit
    for word in (commandline -opc)[2..-1]
        if contains -- "$path $word"{}
            set path "$path $word"
        end
    end
    test "$path" = "$argv"
end

function __godwit_option_names
    printf '%s=\n' {}
end

complete -c godwit -f
{})";

std::string fish_quoted(std::string_view text) {
  std::string result = "'";
  for (const char letter : text) {
    if (letter == '\'' || letter == '\\') {
      result += '\\';
    }
    result += letter;
  }
  return result + '\'';
}

std::string fish_values(const ArgumentInfo& argument) {
  switch (completed_by(argument)) {
    case CompletedBy::kChoices:
      return "-f -a " + fish_quoted(word_list(argument.choices));
    case CompletedBy::kFiles:
      return "-F";
    case CompletedBy::kFolders:
      return "-f -a '(__fish_complete_directories)'";
    case CompletedBy::kOptionNames:
      return "-f -a '(__godwit_option_names)'";
    case CompletedBy::kNothing:
      break;
  }
  return "-f";
}

std::string fish_flag(const ArgumentInfo& flag) {
  std::string text;
  for (const std::string& name : flag.names) {
    text += name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
  }
  return flag.takes_value() ? text + " -r " + fish_values(flag) : text;
}

struct FishParts {
  std::string commands;
  std::string lines;
};

void add_to_fish(const CommandInfo& command, FishParts& parts) {
  const std::string head = fmt::format("complete -c godwit -n '__godwit_is {}'", command.name);
  for (const ArgumentInfo& flag : command.flags) {
    parts.lines += fmt::format("{}{} -d {}\n", head, fish_flag(flag), fish_quoted(flag.help));
  }
  for (const ArgumentInfo& argument : command.arguments) {
    parts.lines += fmt::format("{} {}\n", head, fish_values(argument));
  }
  for (const CommandInfo& below : command.subcommands) {
    parts.commands += ' ' + fish_quoted(below.name);
    parts.lines += fmt::format("{} -a {} -d {}\n", head, last_word(below), fish_quoted(below.help));
    add_to_fish(below, parts);
  }
}

}  // namespace

std::string fish_completion(const CommandInfo& root) {
  FishParts parts;
  add_to_fish(root, parts);
  return fmt::format(kFishScript, parts.commands, word_list(completed_option_names()), parts.lines);
}

}  // namespace godwit::cli
