#include "broker/cli/common/source_flags.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/cli/common/flags.h"
#include "broker/config/sources/profile.h"

namespace godwit::cli {
namespace {

constexpr const char* kGroup = "Flags of the configuration";

// Turns "trace debug info" into "trace|debug|info".
std::string either(std::string_view words) {
  std::string text(words);
  std::ranges::replace(text, ' ', '|');
  return text;
}

std::string placeholder(const config::Option& option) {
  switch (option.type) {
    case config::OptionType::kAddress:
      return "HOST:PORT";
    case config::OptionType::kPath:
      return "FILE";
    case config::OptionType::kFolder:
      return "FOLDER";
    case config::OptionType::kChoice:
      return either(option.choices);
    case config::OptionType::kText:
      return "WORD";
    default:
      return "N";
  }
}

// Returns the first sentence of the option's help, followed by its name in a file and its default.
std::string flag_help(const config::Option& option) {
  std::string_view sentence = option.help.substr(0, option.help.find(". "));
  if (sentence.ends_with('.')) {
    sentence.remove_suffix(1);
  }
  std::string help =
      fmt::format("{} [{}, default {}", sentence, option.name, config::default_text(option));
  if (option.type == config::OptionType::kInteger) {
    help += fmt::format(", {}", config::bounds_text(option));
  }
  return help + (config::section_of(option).repeatable() ? ", may be repeated]" : "]");
}

}  // namespace

void SourceFlags::add_to(CLI::App& command) {
  command.add_option("-c,--config", file_, "The configuration file (TOML)")
      ->type_name("FILE")
      ->group(kGroup);
  std::string names;
  for (const config::ProfileDescription& profile : config::profiles()) {
    names += fmt::format("{}{}", names.empty() ? "" : "|", profile.name);
  }
  CLI::Option* profile =
      command.add_option("--profile", profile_, "What is set and forbidden together");
  profile->type_name(names)->group(kGroup);
  command
      .add_flag_callback(
          "--development", [this] { profile_ = "development"; },
          "To try things out: everybody may connect, from this machine only; short for "
          "--profile development")
      ->excludes(profile)
      ->group(kGroup);
  for (const config::Option& option : config::options()) {
    if (!option.flag.empty()) {
      add_flag_of(option, command);
    }
  }
  command.add_option("--set", assignments_, "Sets any option; may be given several times")
      ->type_name("NAME=VALUE")
      ->group(kGroup)
      ->allow_extra_args(false);
}

config::ConfigSources SourceFlags::sources() const {
  config::ConfigSources sources{.file = file_, .flags = {}, .profile = profile_, .problems = {}};
  for (const std::string& assignment : assignments_) {
    config::read_assignment(assignment, "--set", sources.flags, sources.problems);
  }
  for (const Flag& flag : flags_) {
    for (std::size_t instance = 0; instance < flag.values.size(); ++instance) {
      sources.flags.push_back({.option = std::string(flag.option->name),
                               .instance = instance,
                               .value = config::Untyped{flag.values[instance]},
                               .origin = std::string(flag.option->flag),
                               .base_folder = {}});
    }
  }
  return sources;
}

void SourceFlags::add_flag_of(const config::Option& option, CLI::App& command) {
  Flag& flag = flags_.emplace_back(Flag{&option, {}});
  const bool repeatable = config::section_of(option).repeatable();
  CLI::Option* added = command.add_option(std::string(option.flag), flag.values, flag_help(option));
  added->group(kGroup);
  if (option.type == config::OptionType::kBoolean) {
    // `--allow-anonymous` alone means true.
    added->expected(0, 1)->type_name("")->default_str("true");
    added->run_callback_for_default(false);
    return;
  }
  added->type_name(placeholder(option))->allow_extra_args(false)->expected(1);
  added->multi_option_policy(repeatable ? CLI::MultiOptionPolicy::TakeAll
                                        : CLI::MultiOptionPolicy::TakeLast);
}

}  // namespace godwit::cli
