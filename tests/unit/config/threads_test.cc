#include "broker/config/sources/threads.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/config/changes.h"
#include "broker/config/load.h"
#include "broker/config/print/show.h"
#include "broker/config/sources/sizing.h"
#include "tests/testkit/temporary_folder.h"

namespace godwit::config {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

Config with_threads(std::uint32_t processors, const os::CgroupLimits& cgroup,
                    const std::string& toml) {
  std::vector<Setting> settings;
  Problems problems;
  Config config;
  Origins origins;
  read_toml(toml, "g.toml", settings, problems);
  apply_settings(settings, config, origins, problems);
  EXPECT_TRUE(problems.empty());
  config.cgroup = cgroup;
  config.processors = processors;
  config.cluster.members = "a:1 b:1 c:1";
  fit_to_cgroup(config, origins);
  choose_threads(config, origins);
  return config;
}

std::vector<int> thread_counts(const Config& config) {
  return {config.io_threads, config.shard_threads, config.cluster.peer_threads};
}

TEST(AutoThreads, follow_processors_memory_and_settings) {
  struct Case {
    std::uint32_t processors;
    os::CgroupLimits cgroup;
    std::string toml;
    std::vector<int> io_shard_peer;
  };
  const std::vector<Case> cases = {
      {0, {}, "", {1, 1, 1}},
      {1, {}, "", {1, 1, 1}},
      {2, {}, "", {1, 1, 1}},
      {4, {}, "", {2, 1, 1}},
      {5, {}, "", {2, 2, 2}},
      {8, {}, "", {4, 3, 3}},
      {16, {}, "", {8, 5, 4}},
      {96, {}, "", {8, 8, 4}},
      {96, {.cpu_millicores = 100}, "", {1, 1, 1}},
      {96, {.cpu_millicores = 4999}, "", {2, 1, 1}},
      {96, {.memory_bytes = 1U << 30U}, "", {1, 3, 3}},
      {96, {}, "auto_millicores_max = 500", {1, 1, 1}},
      {96, {}, "auto_millicores_max = 6000", {3, 2, 2}},
      {2, {}, "auto_millicores_max = 6000", {1, 1, 1}},
      {96, {.cpu_millicores = 8000}, "auto_millicores_max = 500", {4, 1, 1}},
      {96, {}, "storage.shards = 2", {2, 2, 2}},
      {96, {}, "storage.enabled = false", {8, 8, 4}},
      {96, {}, "cluster.role = 'edge'", {8, 1, 1}},
      {96, {}, "io_threads = 1\nshard_threads = 1", {1, 1, 1}},
      {96, {}, "cluster.peer_threads = 1", {8, 8, 1}},
      {96, {}, "limits.queue_bytes_max = '1 GiB'", {8, 8, 4}},
      {96, {}, "limits.memory_budget_bytes = '16 GiB'", {8, 8, 4}},
      {96, {}, "limits.memory_budget_bytes = '1 GiB'", {4, 8, 4}},
      {96, {}, "limits.handshakes_max = 100", {1, 8, 4}},
      {96, {}, "limits.handshakes_max = 100\nio_threads = 'auto'", {8, 8, 4}},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(&one - cases.data());
    const Config config =
        with_threads(one.processors, one.cgroup, "default_threads = 'auto'\n" + one.toml);
    EXPECT_EQ(thread_counts(config), one.io_shard_peer);
    EXPECT_THAT(thread_warnings(config), testing::IsEmpty());
  }
}

TEST(AutoThreads, are_not_the_default) {
  EXPECT_THAT(thread_counts(with_threads(96, {}, "")), ElementsAre(1, 1, 1));
  EXPECT_THAT(thread_counts(with_threads(96, {.cpu_millicores = 16'000}, "")),
              ElementsAre(4, 1, 1));
}

TEST(AutoThreads, come_from_variables_and_flags_and_are_shown_as_numbers) {
  ConfigSources sources{.file = std::nullopt, .profile = "development", .processors = 16};
  sources.environment = {"GODWIT_IO_THREADS=AUTO", "GODWIT_SHARD_THREADS=2"};
  read_assignment("shard_threads=auto", "--set", sources.flags, sources.problems);
  const LoadedConfig loaded = load_config_with_origins(sources).value();
  EXPECT_THAT(thread_counts(loaded.config), ElementsAre(8, 5, 1));
  EXPECT_THAT(loaded.config.thread_reasons.io, HasSubstr("16 of the processors"));
  EXPECT_THAT(loaded.config.thread_reasons.shard, HasSubstr("16 of the processors"));
  EXPECT_THAT(show_toml(loaded, Shown::kChanged), HasSubstr("shard_threads = 5  # --set (auto)\n"));
  EXPECT_THAT(show_json(loaded, Shown::kChanged),
              testing::AllOf(HasSubstr("\"value\": 5,"), HasSubstr("\"auto\": true")));
}

TEST(AutoThreads, of_the_variable_yield_to_the_file) {
  ConfigSources sources{.file = std::nullopt, .profile = "development", .processors = 16};
  sources.environment = {"GODWIT_DEFAULT_THREADS=auto"};
  EXPECT_EQ(load_config(sources).value().io_threads, 8);
  const testkit::TemporaryFolder folder;
  sources.file = folder.write("g.toml", "default_threads = 'few'\n");
  EXPECT_THAT(thread_counts(load_config(sources).value()), ElementsAre(1, 1, 1));
  read_assignment("default_threads=auto", "--set", sources.flags, sources.problems);
  EXPECT_EQ(load_config(sources).value().io_threads, 8);
}

TEST(AutoThreads, have_no_other_spelling_and_no_other_option) {
  for (const char* variable :
       {"GODWIT_SHARD_THREADS=0", "GODWIT_SHARD_THREADS=automatic", "GODWIT_DRAIN_SECONDS=auto"}) {
    ConfigSources sources{.file = std::nullopt, .profile = "development"};
    sources.environment = {variable};
    EXPECT_FALSE(load_config(sources).has_value()) << variable;
  }
}

TEST(ThreadCounts, need_a_restart_only_if_the_number_changes) {
  const Config chosen = with_threads(8, {}, "io_threads = 'auto'\nshard_threads = 'auto'");
  EXPECT_EQ(compare_configs(with_threads(8, {}, ""), chosen).restart.size(), 3U);
  EXPECT_TRUE(compare_configs(with_threads(8, {}, "io_threads = 4\nshard_threads = 3"), chosen)
                  .restart.empty());
}

TEST(ThreadCounts, above_processors_or_shards_are_kept_with_a_warning) {
  const Config config = with_threads(96, {.cpu_millicores = 3500},
                                     "io_threads = 4\nshard_threads = 9\nstorage.shards = 8");
  EXPECT_THAT(thread_counts(config), ElementsAre(4, 9, 4));
  EXPECT_THAT(thread_warnings(config), ElementsAre(HasSubstr("for this process is 4"),
                                                   HasSubstr("shards on this node is 8")));
}

}  // namespace
}  // namespace godwit::config
