#include "broker/node/status/cpu_grant.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace godwit::node {
namespace {

admin::CpuGrant grant_on_four_cores(std::map<std::string, std::string> files) {
  return find_cpu_grant([&](const std::string& path) { return files[path]; }, 4);
}

TEST(CpuGrant, is_all_cores_without_a_control_group) {
  EXPECT_EQ(grant_on_four_cores({}).millicores, 4'000U);
}

TEST(CpuGrant, adds_up_the_throttling_of_all_ancestors) {
  const admin::CpuGrant grant =
      grant_on_four_cores({{"/proc/self/cgroup", "0::/pod/node\n"},
                           {"/proc/self/mountinfo", "30 2 0:26 / /cg rw - cgroup2 cgroup2 rw\n"},
                           {"/cg/pod/cpu.max", "150000 100000\n"},
                           {"/cg/pod/cpu.stat", "nr_throttled 9\nthrottled_usec 500\n"},
                           {"/cg/pod/node/cpu.stat", "throttled_usec 20\n"}});
  EXPECT_EQ(grant.millicores, 1'500U);
  EXPECT_EQ(grant.throttled_microseconds, 520U);
}

TEST(CpuGrant, reads_version_1_and_is_at_most_the_cores) {
  const admin::CpuGrant grant =
      grant_on_four_cores({{"/proc/self/cgroup", "1:cpu:/\n"},
                           {"/proc/self/mountinfo", "30 2 0:26 / /cg rw - cgroup cgroup rw,cpu\n"},
                           {"/cg/cpu.cfs_quota_us", "900000\n"},
                           {"/cg/cpu.cfs_period_us", "100000\n"},
                           {"/cg/cpu.stat", "nr_periods 3\nthrottled_time 7000\n"}});
  EXPECT_EQ(grant.millicores, 4'000U);
  EXPECT_EQ(grant.throttled_microseconds, 7U);
}

}  // namespace
}  // namespace godwit::node
