#include "base/os/cgroup.h"

#include <gtest/gtest.h>

#include <map>

#include "base/os/processors.h"

namespace godwit::os {
namespace {

constexpr const char* kUnifiedMount = "30 2 0:26 / /cg rw shared:4 - cgroup2 cgroup2 rw\n";

CgroupLimits cgroup_with(const char* groups, const char* mounts,
                         std::map<std::string, std::string> files) {
  files["/proc/self/cgroup"] = groups;
  files["/proc/self/mountinfo"] = mounts;
  return find_cgroup_limits([&](const std::string& path) { return files[path]; });
}

TEST(Cgroup, AQuotaLowersTheUsableProcessorsButNeverRaisesThem) {
  EXPECT_EQ(usable_processors({.cpu_millicores = 1}), 1);
  EXPECT_EQ(usable_processors({.cpu_millicores = 100'000'000}), allowed_processors());
  EXPECT_EQ(usable_processors({}), allowed_processors());
}

TEST(Cgroup, Version2TakesTheLowestLimitOfAllAncestors) {
  EXPECT_EQ(cgroup_with("0::/pods/a:b/c\n", kUnifiedMount,
                        {{"/cg/pods/memory.max", "9000\n"},
                         {"/cg/pods/cpu.max", "75000 50000\n"},
                         {"/cg/pods/a:b/memory.max", "5000\n"},
                         {"/cg/pods/a:b/c/memory.max", "max\n"},
                         {"/cg/pods/a:b/c/cpu.max", "max 100000\n"}}),
            (CgroupLimits{5000, 1500}));
}

TEST(Cgroup, ANamespaceHasItsLimitsAtTheTop) {
  EXPECT_EQ(cgroup_with("0::/\n", kUnifiedMount,
                        {{"/cg/memory.max", "5000\n"}, {"/cg/memory.high", "4000\n"}}),
            CgroupLimits{4000});
}

TEST(Cgroup, Version1FindsAGroupThatIsMountedByItself) {
  EXPECT_EQ(cgroup_with("5:cpuset:/\n4:memory:/a\\x2db\n2:cpu,cpuacct:/c\n0::/\n",
                        "1 2 0:1 /a\\134x2db /my\\040memory ro - cgroup cgroup rw,memory\n"
                        "1 2 0:2 /c /cpu ro - cgroup cgroup rw,cpu,cpuacct\n",
                        {{"/my memory/memory.limit_in_bytes", "5000\n"},
                         {"/cpu/cpu.cfs_quota_us", "50000\n"},
                         {"/cpu/cpu.cfs_period_us", "100000\n"}}),
            (CgroupLimits{5000, 500}));
}

TEST(Cgroup, Version1KnowsTheLimitOfAHiddenAncestor) {
  EXPECT_EQ(cgroup_with("4:memory:/\n", "1 2 0:1 / /m ro - cgroup cgroup rw,memory\n",
                        {{"/m/memory.stat", "rss 1\nhierarchical_memory_limit 7000\n"}}),
            CgroupLimits{7000});
}

TEST(Cgroup, TheLimitOfAnotherGroupDoesNotCount) {
  const std::map<std::string, std::string> files = {{"/cg/memory.max", "5000\n"}};
  EXPECT_FALSE(cgroup_with("0::/ab\n", "1 2 0:1 /a /cg rw - cgroup2 none rw\n", files).any());
  EXPECT_FALSE(cgroup_with("0::/../b\n", kUnifiedMount, files).any());
}

TEST(Cgroup, UnlimitedMissingAndMalformedFilesSetNoLimit) {
  EXPECT_FALSE(cgroup_with("1:cpu,memory:/\n", "1 2 0:1 / /m ro - cgroup cgroup rw,cpu,memory\n",
                           {{"/m/memory.limit_in_bytes", "9223372036854771712\n"},
                            {"/m/cpu.cfs_quota_us", "-1\n"},
                            {"/m/cpu.cfs_period_us", "100000\n"}})
                   .any());
  EXPECT_FALSE(cgroup_with("", "", {}).any());
  EXPECT_FALSE(cgroup_with("::\n\n0", " - cgroup2 \n\n", {}).any());
  EXPECT_FALSE(cgroup_with("0::/\n", kUnifiedMount, {{"/cg/cpu.max", "5 0"}}).any());
}

}  // namespace
}  // namespace godwit::os
