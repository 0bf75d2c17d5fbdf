#include "broker/cli/command_line.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <vector>

#include "broker/cli/config/config.h"
#include "broker/cli/manual/manual.h"
#include "broker/cli/serve/serve.h"
#include "broker/cli/users/passwd.h"
#include "broker/config/options/table.h"
#include "broker/config/print/reference.h"
#include "tests/unit/cli/parse.h"

namespace godwit::cli {
namespace {

using ::testing::HasSubstr;

// Returns the configuration that `serve` would use.
config::Config served(std::initializer_list<const char*> arguments) {
  const Command command = parse(arguments);
  if (const auto* print = command.as<PrintCommand>()) {
    ADD_FAILURE() << print->text;
    return {};
  }
  const auto config = config::load_config(command.as<ServeCommand>()->sources);
  if (!config) {
    ADD_FAILURE() << config.error()[0].text;
    return {};
  }
  return *config;
}

TEST(CommandLine, serve_takes_flags_of_options_and_set) {
  const config::Config config =
      served({"serve", "--development", "--bind", "127.0.0.1:1", "--bind", "[::1]:1",
              "--io-threads", "3", "--set", "sys_interval_seconds=1", "--set", "drain_seconds=2"});
  EXPECT_EQ(config.profile, config::Profile::kDevelopment);
  ASSERT_EQ(config.listeners.tcp.size(), 2U);
  EXPECT_EQ(config.listeners.tcp[1].bind, "[::1]:1");
  EXPECT_EQ(config.io_threads, 3);
  EXPECT_EQ(config.sys_interval_seconds, 1U);
  EXPECT_EQ(config.drain_seconds, 2U);
}

TEST(CommandLine, a_boolean_flag_needs_no_value) {
  EXPECT_TRUE(served({"serve", "--allow-anonymous"}).access.allow_anonymous);
  EXPECT_TRUE(served({"serve", "--allow-anonymous", "--io-threads", "2"}).access.allow_anonymous);
  EXPECT_FALSE(served({"serve", "--development"}).access.password_file == "true");
}

TEST(CommandLine, every_flag_of_the_table_is_in_the_help) {
  const Command command = parse({"serve", "--help"});
  const auto& print = *command.as<PrintCommand>();
  EXPECT_EQ(print.exit_code, 0);
  for (const config::Option& option : config::options()) {
    EXPECT_THAT(print.text, HasSubstr(std::string(option.flag)));
  }
}

TEST(CommandLine, mistakes_end_with_2) {
  const std::vector<std::vector<const char*>> mistakes = {
      {"godwit"},
      {"godwit", "fly"},
      {"godwit", "serve", "--no-such-flag"},
      {"godwit", "serve", "stray"},
      {"godwit", "serve", "--io-threads"},
      {"godwit", "serve", "--development", "--profile", "hardened"},
      {"godwit", "passwd", "file"},
      {"godwit", "config"},
  };
  for (const std::vector<const char*>& argv : mistakes) {
    const Command command = parse_command_line(static_cast<int>(argv.size()), argv.data(), {});
    const auto* print = command.as<PrintCommand>();
    ASSERT_NE(print, nullptr);
    EXPECT_EQ(print->exit_code, 2) << print->text;
    EXPECT_FALSE(print->text.empty());
  }
}

TEST(CommandLine, mistakes_of_options_are_told_with_those_of_the_file) {
  const Command command = parse(
      {"serve", "--config", "/nonexistent/godwit.toml", "--set", "nonsense", "--set", "colour=1"});
  const auto config = config::load_config(command.as<ServeCommand>()->sources);
  ASSERT_FALSE(config);
  ASSERT_EQ(config.error().size(), 3U);
  EXPECT_THAT(config.error()[0].text, HasSubstr("`nonsense` is not NAME=VALUE"));
  EXPECT_THAT(config.error()[1].text, HasSubstr("/nonexistent/godwit.toml: cannot open"));
  EXPECT_THAT(config.error()[2].text, HasSubstr("--set: unknown option `colour`"));
}

TEST(CommandLine, knows_the_other_subcommands) {
  EXPECT_EQ(parse({"version"}).as<PrintCommand>()->text, version_command().text);
  EXPECT_EQ(parse({"--version"}).as<PrintCommand>()->text, version_command().text);
  EXPECT_EQ(parse({"config", "reference"}).as<PrintCommand>()->text, config::config_reference());
  EXPECT_TRUE(parse({"config", "check", "--config", "godwit.toml"}).as<ConfigCheckCommand>());
  const Command passwd = parse({"passwd", "users", "ann", "--stdin"});
  EXPECT_EQ(passwd.as<PasswdCommand>()->user_name, "ann");
  EXPECT_TRUE(passwd.as<PasswdCommand>()->from_standard_input);
}

}  // namespace
}  // namespace godwit::cli
