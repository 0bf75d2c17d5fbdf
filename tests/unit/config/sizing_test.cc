#include "broker/config/sources/sizing.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/config/changes.h"
#include "broker/config/load.h"
#include "broker/config/print/show.h"

namespace godwit::config {
namespace {

constexpr std::uint64_t mib(std::uint64_t count) { return count << 20U; }

LoadedConfig sized(const os::CgroupLimits& cgroup,
                   const std::vector<const char*>& assignments = {}) {
  ConfigSources sources{.file = std::nullopt, .profile = "development", .cgroup = cgroup};
  for (const char* assignment : assignments) {
    read_assignment(assignment, "--set", sources.flags, sources.problems);
  }
  return load_config_with_origins(sources).value();
}

std::vector<std::string> options_changed_by(const os::CgroupLimits& cgroup) {
  Config config;
  config.cgroup = cgroup;
  Origins origins;
  fit_to_cgroup(config, origins);
  std::vector<std::string> names;
  for (const OptionChange& change : compare_configs(Config(), config).restart) {
    names.push_back(change.name);
  }
  return names;
}

TEST(Sizing, TheDefaultsStayWithoutALimitAndUnderALargeOne) {
  EXPECT_THAT(options_changed_by({}), testing::IsEmpty());
  EXPECT_THAT(options_changed_by({mib(8192), 2000}), testing::IsEmpty());
  EXPECT_EQ(shard_buffer_bytes({}, 1000, mib(8)), mib(8));
}

TEST(Sizing, NothingThatReplicasDependOnChanges) {
  EXPECT_THAT(options_changed_by({1, 1}),
              testing::UnorderedElementsAre("storage.memory_bytes", "limits.memory_budget_bytes",
                                            "limits.retained_bytes_max", "limits.connections_max",
                                            "limits.retained_messages_max"));
}

TEST(Sizing, WhatIsChosenFitsTheLimit) {
  for (std::uint64_t limit = mib(272); limit < mib(20'000); limit += limit / 7) {
    for (const char* storage : {"storage.enabled=true", "storage.enabled=false"}) {
      const Config config = sized({limit, 64'000}, {storage}).config;
      EXPECT_EQ(memory_warning(config), std::nullopt) << limit;
      EXPECT_LE(config.limits.retained.bytes_max, config.limits.memory_budget_bytes / 2) << limit;
    }
  }
}

TEST(Sizing, WhatIsSetStaysAndIsWarnedOf) {
  const Config config = sized({mib(4096)}, {"limits.memory_budget_bytes=2 GiB"}).config;
  EXPECT_EQ(config.limits.memory_budget_bytes, mib(2048));
  EXPECT_EQ(config.limits.retained.bytes_max, mib(1024));
  EXPECT_THAT(memory_warning(config), testing::Optional(testing::HasSubstr("allows 4096 MiB")));
  EXPECT_TRUE(memory_warning(sized({mib(64)}).config));
}

TEST(Sizing, TheBudgetYieldsToWhatIsSet) {
  const auto budget = [](const char* assignment) {
    return sized({mib(4096)}, {assignment}).config.limits.memory_budget_bytes;
  };
  EXPECT_EQ(budget("storage.memory_bytes=301 MiB"), mib(1200));
  EXPECT_EQ(budget("access.authentication_threads=4"), mib(1260));
  EXPECT_GT(budget("limits.retained_bytes_max=1500 MiB"), mib(1500));
}

TEST(Sizing, TheGatewaysFollowTheLimit) {
  const Config coap = sized({mib(512)}, {"listener.coaps.psk_file=k"}).config;
  EXPECT_EQ(coap.coap.devices_max, 10'794U);
  EXPECT_EQ(coap.coap.dtls_peers_max, 2'158U);

  const char* listener = "listener.amqp.bind=localhost:1";
  const Config amqp = sized({mib(512)}, {listener}).config;
  EXPECT_EQ(amqp.amqp.memory_bytes_max, mib(64));
  EXPECT_LT(amqp.limits.memory_budget_bytes, coap.limits.memory_budget_bytes);
  EXPECT_EQ(memory_warning(amqp), std::nullopt);
  EXPECT_THAT(memory_warning(sized({mib(512)}, {listener, "amqp.memory_bytes_max=1 GiB"}).config),
              testing::Optional(testing::HasSubstr("amqp.memory_bytes_max")));
}

TEST(Sizing, ThreadsNeedProcessorsAndMemory) {
  EXPECT_EQ(sized({std::nullopt, 500}).config.io_threads, 1);
  EXPECT_EQ(sized({std::nullopt, 4000}).config.io_threads, 2);
  EXPECT_EQ(sized({std::nullopt, 64'000}).config.io_threads, 4);
  EXPECT_EQ(sized({mib(1024), 64'000}).config.io_threads, 1);
  EXPECT_EQ(sized({mib(1024), 64'000}).config.access.authentication_threads, 2);
  EXPECT_EQ(sized({std::nullopt, 8000}, {"io_threads=1"}).config.io_threads, 1);
  EXPECT_EQ(sized({std::nullopt, 8000}, {"limits.retained_messages_max=3"}).config.io_threads, 1);
}

TEST(Sizing, ConfigShowSaysWhatWasFoundAndChosen) {
  const std::string shown = show_toml(sized({mib(4096), 1500}), Shown::kChanged);
  EXPECT_THAT(shown, testing::HasSubstr("4 GiB of memory"));
  EXPECT_THAT(shown, testing::HasSubstr("1500 millicores"));
  EXPECT_THAT(shown, testing::HasSubstr("memory_budget_bytes = \"1279 MiB\"  # cgroup\n"));
}

}  // namespace
}  // namespace godwit::config
