// The sample file repeats the table of options, and each of its settings is valid as written.

#include "broker/config/print/sample.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "broker/config/options/table.h"
#include "broker/config/print/show.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {
namespace {

using ::testing::HasSubstr;

LoadedConfig read(const std::string& toml) {
  std::vector<Setting> settings;
  Problems problems;
  LoadedConfig loaded;
  read_toml(toml, "sample.toml", settings, problems);
  apply_settings(settings, loaded.config, loaded.origins, problems);
  for (const Error& problem : problems) {
    ADD_FAILURE() << problem.text;
  }
  return loaded;
}

// Returns the sample with its options and sections uncommented. The help texts stay comments.
std::string uncommented() {
  std::istringstream lines(config_sample());
  std::string all;
  for (std::string line; std::getline(lines, line);) {
    const bool text = line.empty() || line.starts_with("# ");
    all += (text ? line : line.substr(1)) + '\n';
  }
  return all;
}

TEST(ConfigSample, changes_nothing_as_it_is) {
  EXPECT_EQ(show_toml(read(config_sample()), Shown::kAll), show_toml({}, Shown::kAll));
}

TEST(ConfigSample, with_all_options_taken_sets_every_one_to_its_default) {
  const LoadedConfig loaded = read(uncommented());
  for (const Option& option : options()) {
    SCOPED_TRACE(option.name);
    EXPECT_NE(loaded.origins.of(option.name), kDefaultOrigin) << "not in the sample";
    EXPECT_EQ(option.field.read(loaded.config, 0), default_value(option));
  }
}

TEST(ConfigSample, tells_help_and_bounds_in_lines_that_can_be_read) {
  const std::string sample = config_sample();
  EXPECT_THAT(sample, HasSubstr("# integer: 1 to 64\n#io_threads = 1\n"));
  EXPECT_THAT(sample, HasSubstr("# choice: off, optional, required\n#client_certificates = "
                                "\"off\"\n"));
  std::istringstream lines(sample);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(line.size(), 100U) << line;
    EXPECT_TRUE(line.empty() || line.starts_with('#')) << line;
  }
}

}  // namespace
}  // namespace godwit::config
