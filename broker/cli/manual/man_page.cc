#include "broker/cli/manual/man_page.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "base/os/version.h"
#include "broker/config/options/table.h"
#include "broker/config/sources/environment.h"
#include "broker/config/sources/profile.h"

namespace godwit::cli {
namespace {

constexpr std::string_view kDescription =
    "Runs a broker for MQTT 3.1, 3.1.1 and 5.0 over TCP, TLS and WebSocket. What it does is "
    "configured by options, each with a default, that a profile, a file in TOML, the environment "
    "and flags set; whatever stands later in this list wins.";

constexpr std::string_view kExitStatus =
    ".TP\n\\fB0\\fR\nDone, or stopped as asked.\n"
    ".TP\n\\fB1\\fR\nSomething failed while running, or a second signal cut a stop short.\n"
    ".TP\n\\fB2\\fR\nThe command line, the configuration or the start is wrong.\n"
    ".TP\n\\fB3\\fR\nThe disk failed.\n"
    ".TP\n\\fB27\\fR\nThe time of \\fBsub --timeout\\fR was over.\n";

// Returns the text as one roff line: special characters are escaped, `words` in backticks are bold.
std::string roff_escaped(std::string_view text) {
  std::string line;
  bool bold = false;
  for (const char c : text) {
    if (c == '`') {
      bold = !bold;
      line += bold ? "\\fB" : "\\fR";
    } else if (c == '\\') {
      line += "\\e";
    } else if (c == '-') {
      line += "\\-";
    } else if (c == '\n') {
      line += ' ';
    } else {
      line += c;
    }
  }
  const bool request = line.starts_with('.') || line.starts_with('\'');
  return (request ? "\\&" : "") + line + (bold ? "\\fR" : "");
}

std::string paragraph(std::string_view text) { return ".PP\n" + roff_escaped(text) + '\n'; }

std::string bold(std::string_view text) { return "\\fB" + roff_escaped(text) + "\\fR"; }

// Returns the entry of one argument: its names, such as "-c, --config FILE", and its help text.
std::string entry_of(const ArgumentInfo& argument, bool flag) {
  std::string names;
  for (const std::string& name : argument.names) {
    names += (names.empty() ? "" : ", ") + bold(name);
  }
  if (flag && argument.takes_value()) {
    names += " \\fI" + roff_escaped(argument.placeholder) + "\\fR";
  }
  return fmt::format(".TP\n{}\n{}\n", names, roff_escaped(argument.help));
}

std::string synopsis_of(const CommandInfo& command) {
  std::string line = fmt::format("\\fB{}\\fR [\\fIflags\\fR]", roff_escaped(command.name));
  for (const ArgumentInfo& argument : command.arguments) {
    line += " \\fI" + roff_escaped(argument.names.at(0)) + "\\fR";
  }
  return line;
}

// Writes the chapter of commands.
class Commands {
 public:
  std::string text_of(const CommandInfo& root) {
    std::string text;
    for (const CommandInfo& command : root.subcommands) {
      text += command.subcommands.empty() ? one(command) : text_of(command);
    }
    return text;
  }

 private:
  std::string one(const CommandInfo& command) {
    std::string text =
        fmt::format(".SS {}\n{}.\n", synopsis_of(command), roff_escaped(command.help));
    for (const ArgumentInfo& argument : command.arguments) {
      text += entry_of(argument, false);
    }
    std::string group;
    for (const ArgumentInfo& flag : command.flags) {
      text += flag_of(command, flag, group);
    }
    return text + footer_of(command);
  }

  // Flags that several commands share are described once, and later commands refer to that place.
  // `group` is the last group for which such a reference was written.
  std::string flag_of(const CommandInfo& command, const ArgumentInfo& flag, std::string& group) {
    if (std::ranges::find(flag.names, "--help") != flag.names.end()) {
      return "";
    }
    if (flag.group == kOwnFlags) {
      return entry_of(flag, true);
    }
    const auto shared = std::ranges::find(shared_, flag.group, &Shared::group);
    if (shared == shared_.end()) {
      shared_.push_back({flag.group, command.name});
      return entry_of(flag, true);
    }
    if (shared->command == command.name) {
      return entry_of(flag, true);
    }
    const bool told = std::exchange(group, flag.group) == flag.group;
    return told ? "" : paragraph(fmt::format("{} as of `{}`.", flag.group, shared->command));
  }

  static std::string footer_of(const CommandInfo& command) {
    std::string text;
    std::string_view rest = command.footer;
    while (!rest.empty()) {
      const std::size_t end = std::min(rest.find("\n\n"), rest.size());
      text += paragraph(rest.substr(0, end));
      rest.remove_prefix(std::min(end + 2, rest.size()));
    }
    return text;
  }

  static constexpr std::string_view kOwnFlags = "Options";  // CLI11's name for no group.

  struct Shared {
    std::string group;
    std::string command;  // The command under which the group is described.
  };
  std::vector<Shared> shared_;
};

std::string options_chapter() {
  std::string text = ".SH CONFIGURATION\n";
  for (const config::Section& section : config::sections()) {
    const std::string_view open = section.repeatable() ? "[[" : "[";
    const std::string_view close = section.repeatable() ? "]]" : "]";
    fmt::format_to(
        std::back_inserter(text), ".SS {}\n{}\n",
        section.name.empty() ? "Top of the file" : fmt::format("{}{}{}", open, section.name, close),
        roff_escaped(section.help));
    for (const config::Option& option : config::options()) {
      if (&config::section_of(option) == &section) {
        fmt::format_to(std::back_inserter(text), ".TP\n{} = {}\n{} ({}: {}.)\n",
                       bold(config::key_of(option)), roff_escaped(config::default_text(option)),
                       roff_escaped(option.help), config::type_text(option.type),
                       roff_escaped(config::bounds_text(option)));
      }
    }
  }
  return text;
}

std::string profiles_section() {
  std::string text = ".SH PROFILES\n";
  for (const config::ProfileDescription& profile : config::profiles()) {
    fmt::format_to(std::back_inserter(text), ".TP\n{}\n{}\n", bold(profile.name),
                   roff_escaped(profile.help));
    for (const config::ProfileSetting& setting : profile.settings) {
      fmt::format_to(std::back_inserter(text), ".br\n{} = {}\n", roff_escaped(setting.option),
                     roff_escaped(setting.value));
    }
  }
  return text;
}

std::string environment_chapter() {
  constexpr std::string_view kExample = "limits.queue_messages_max";
  return fmt::format(
      ".SH ENVIRONMENT\n.TP\n{}\nThe configuration file, as {}.\n.TP\n{}\nThe profile, as {}.\n"
      ".TP\n{}\nAn option, here {}: its name in upper case with two underscores for each dot. A "
      "number says which one of a section that may stand several times, counted from 0. Unknown "
      "variables that begin with GODWIT_ stop the start if they have __ in their name, and are "
      "ignored with a warning if not.\n",
      bold("GODWIT_CONFIG"), bold("--config"), bold("GODWIT_PROFILE"), bold("--profile"),
      bold(config::variable_of(kExample)), bold(kExample));
}

}  // namespace

std::string man_page(const CommandInfo& root) {
  std::string page =
      fmt::format(".TH GODWIT 1 \"\" \"godwit {}\" \"User Commands\"\n", os::kVersion);
  fmt::format_to(std::back_inserter(page), ".SH NAME\n{} \\- a clustered MQTT broker\n", root.name);
  page += ".SH SYNOPSIS\n";
  fmt::format_to(std::back_inserter(page), "\\fB{}\\fR \\fIcommand\\fR [\\fIflags\\fR]\n",
                 root.name);
  page += ".SH DESCRIPTION\n" + roff_escaped(kDescription) + '\n';
  for (const ArgumentInfo& flag : root.flags) {
    page += entry_of(flag, true);
  }
  page += ".SH COMMANDS\n" + Commands().text_of(root);
  page += profiles_section();
  page += environment_chapter();
  page += options_chapter();
  page += ".SH EXIT STATUS\n";
  page += kExitStatus;
  return page;
}

}  // namespace godwit::cli
