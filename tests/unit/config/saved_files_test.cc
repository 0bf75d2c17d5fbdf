// Configurations as people type and save them are read, or refused with their cause.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "broker/config/files/loaded.h"
#include "broker/config/print/show.h"
#include "tests/testkit/temporary_folder.h"

namespace godwit::config {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

struct SavedFiles : ::testing::Test {
  [[nodiscard]] ConfigSources file_with(std::string_view text) const {
    return {.file = folder.write("g.toml", text),
            .environment = {"GODWIT_ACCESS__ALLOW_ANONYMOUS=True"}};
  }
  [[nodiscard]] std::string only_problem(std::string_view text) const {
    const auto loaded = load_all(file_with(text), {});
    if (loaded || loaded.error().size() != 1) {
      ADD_FAILURE() << "not exactly one problem in " << text;
      return {};
    }
    return loaded.error()[0].text;
  }
  [[nodiscard]] std::string folder_problem(std::string_view name) const {
    Config config;
    config.storage.enabled = true;
    config.storage.directory = folder.path(name);
    const Result<void> usable = check_data_folder(config);
    return usable ? "" : usable.error().text;
  }

  testkit::TemporaryFolder folder;
};

TEST_F(SavedFiles, a_slip_in_toml_is_named) {
  const std::pair<std::string, std::string> rows[] = {
      {"http.bind = localhost:1883", "text stands in straight quotes: bind = "},
      {"http.bind = 127.0.0.1:1883 # local", "text stands in straight quotes"},
      {"http.bind = [::1]:1883", "text stands in straight quotes"},
      {"access.rules_file = /etc/rules", "text stands in straight quotes"},
      {"http.bind = \u201Coff\u201D", "curly quotes"},
      {"http.bind = \"off\u201D", "curly quotes"},
      {"http.bind = \"off", "closing quote"},
      {"http.bind = \"off\" // none", "a comment begins with #"},
      {"; none", "a comment begins with #"},
      {R"(access.rules_file = "C:\godwit")", "backslash"},
      {"access.allow_anonymous = yes", "true or false"},
      {"access.allow_anonymous = True", "true or false, in lower case"},
      {"access.allow_anonymous = \"true\"", "true or false without quotes"},
      {"drain_seconds = 30s", "whole number without unit"},
      {"limits.queue_bytes_max = 64 MiB", "straight quotes"},
      {"drain_seconds = \"30\"", "whole number without quotes"},
      {"limits.queue_bytes_max = \"64\u00A0MiB\"", "non-breaking"},
      {"drain_seconds: 3", "name = value"},
      {"drain_seconds =", "value is missing"},
      {"drain_seconds\u00A0= 3", "non-breaking"},
      {"# caf\xE9", "not UTF-8"},
      {"listener.bind = \"localhost:1\"", "did you mean `listener.tcp.bind`"},
      {"password_file = \"x\"", "did you mean `access.password_file`"},
      {"limits.allow_anonymous = true", "did you mean `access.allow_anonymous`"},
      {"[[listener]]", "[[listener.tcp]]"},
      {"[Access]", "lower case: `access`"},
  };
  for (const auto& [line, cause] : rows) {
    EXPECT_THAT(only_problem("io_threads = 1\n" + line + "\n"),
                AllOf(HasSubstr("g.toml:2: "), HasSubstr(cause)));
  }
}

TEST_F(SavedFiles, a_repeated_name_is_not_taken_for_missing_quotes) {
  EXPECT_THAT(only_problem("io_threads = 1\nio_threads = 2\n"), HasSubstr("redefine"));
  EXPECT_THAT(only_problem("[listener.tcp]\n[listener.tcp]\n"), HasSubstr("[[listener.KIND]]"));
}

TEST_F(SavedFiles, a_secret_without_quotes_is_not_repeated) {
  EXPECT_THAT(only_problem("[listener.tls]\nkey_password = true-secret\n"),
              AllOf(HasSubstr("straight quotes"), Not(HasSubstr("secret"))));
}

TEST_F(SavedFiles, choices_and_units_take_any_letter_case) {
  const auto config =
      load_config(file_with("log.level = \"WARN\"\rlimits.queue_bytes_max = \"2 mib\"\r"));
  ASSERT_TRUE(config) << config.error()[0].text;
  EXPECT_EQ(config->log.level, LogLevel::kWarn);
  EXPECT_EQ(config->limits.session.queue_bytes_max, std::size_t{2} << 20U);
}

TEST_F(SavedFiles, a_file_of_mosquitto_gets_one_sentence) {
  const std::string conf = "# ours\nlistener 1883\nuser mosquitto\nmax_qos 1\n";
  const std::string acl = "topic read $SYS/#\n\nuser ada\npattern write a:b/%c\n";
  EXPECT_THAT(only_problem(conf), HasSubstr("`godwit import mosquitto " + folder.path("g.toml")));
  EXPECT_THAT(only_problem(acl),
              HasSubstr("ACL file of Mosquitto; `godwit import mosquitto FILE`"));
  for (const std::string option : {"rules_file", "password_file"}) {
    for (const std::string& text : {conf, acl}) {
      EXPECT_THAT(only_problem("access." + option + " = '" + folder.write("other", text) + "'"),
                  HasSubstr("godwit import mosquitto"));
    }
  }
  EXPECT_THAT(only_problem("[access]\nallow_anonymous true\n"), HasSubstr("name = value"));
}

TEST_F(SavedFiles, show_prints_no_control_character) {
  const auto loaded = load_config_with_origins(file_with(R"(access.rules_file = "a\u009B2J")"));
  ASSERT_TRUE(loaded);
  EXPECT_THAT(show_toml(*loaded, Shown::kChanged), HasSubstr(R"(a\u009B2J)"));
  EXPECT_THAT(show_json(*loaded, Shown::kChanged), HasSubstr(R"(a\u009b2J)"));
}

TEST_F(SavedFiles, the_data_folder_is_checked_and_not_made) {
  EXPECT_EQ(folder_problem("new"), "");
  EXPECT_EQ(folder_problem("new/"), "");
  EXPECT_EQ(folder_problem(""), "");
  EXPECT_EQ(folder.file_count(), 0U);
  EXPECT_THAT(folder_problem("no/parent"), HasSubstr("cannot make the folder: No such file"));
  ASSERT_FALSE(folder.write("file", "").empty());
  EXPECT_THAT(folder_problem("file"), HasSubstr("Not a directory"));
  EXPECT_THAT(folder_problem("file/below"), HasSubstr("Not a directory"));
  EXPECT_THAT(folder_problem(""), HasSubstr("the folder is not empty"));
  ASSERT_FALSE(folder.write("FORMAT", "something else\n").empty());
  EXPECT_THAT(folder_problem(""), HasSubstr("FORMAT: "));
}

}  // namespace
}  // namespace godwit::config
