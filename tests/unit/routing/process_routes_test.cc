#include "broker/routing/process_routes.h"

#include <gtest/gtest.h>

#include <atomic>
#include <random>
#include <set>
#include <string>
#include <thread>
#include <tuple>
#include <vector>

#include "tests/unit/routing/small_topics.h"
#include "tests/unit/routing/values.h"

namespace godwit::routing {
namespace {

using testing::filter;
using testing::name;
using ShardNumbers = std::multiset<std::uint64_t>;

Destination to_shard(std::uint64_t number) { return {Destination::Kind::kShard, number}; }

ShardNumbers numbers_for(const ProcessRoutes& routes, std::uint16_t reader,
                         const std::string& topic) {
  std::vector<Destination> found;
  routes.lookup(ThreadIndex(reader), kTenant, name(topic), found);
  ShardNumbers numbers;
  for (const Destination& one : found) {
    numbers.insert(one.number);
  }
  return numbers;
}

// Eight levels give more shapes than use fingerprints.
std::string eight_levels(std::mt19937& random, std::string_view letters) {
  std::string text = "t";
  for (int level = 0; level < 8; ++level) {
    text += {'/', letters[random() % letters.size()]};
  }
  return text;
}

// The elements are a shard, a generation and a filter.
using NaiveRoutes = std::multiset<std::tuple<std::uint64_t, std::uint32_t, std::string>>;

void change_both(std::mt19937& random, RouteTable& table, NaiveRoutes& naive) {
  const auto action = random() % 100;
  if (action < 60 || naive.empty()) {
    const auto& [shard, generation, text] = *naive.emplace(
        random() % 6, static_cast<std::uint32_t>(random() % 4), eight_levels(random, "ab+"));
    table.add(kTenant, filter(text), to_shard(shard), generation);
    return;
  }
  const auto some = std::next(naive.begin(), static_cast<std::ptrdiff_t>(random() % naive.size()));
  const auto [shard, generation, text] = *some;
  if (action < 75) {
    table.add(kTenant, filter(text), to_shard(shard), generation / 2);
    naive.emplace(shard, generation / 2, text);
  } else if (action < 97) {
    table.remove(kTenant, filter(text), to_shard(shard), generation);
    naive.erase(some);
  } else {
    const std::uint32_t first = action == 97 ? generation : 0;
    table.sweep(to_shard(shard), first, generation + 1);
    naive.erase(naive.lower_bound({shard, first, ""}),
                naive.lower_bound({shard, generation + 1, ""}));
  }
}

TEST(ProcessRoutes, agree_with_a_naive_list_through_changes_and_sweeps) {
  std::mt19937 random(1);
  ProcessRoutes routes({1, 2}, 2);
  NaiveRoutes naive;
  std::string topic;
  for (int step = 0; step < 4'000; ++step) {
    change_both(random, ProcessRoutes::Writing(routes).table(), naive);
    if (step % 4 == 0) {
      topic = eight_levels(random, "ab");
    }
    ShardNumbers expected;
    for (const auto& [shard, generation, text] : naive) {
      if (!expected.contains(shard) && mqtt::matches(filter(text), name(topic))) {
        expected.insert(shard);
      }
    }
    ASSERT_EQ(numbers_for(routes, 0, topic), expected) << step;
    ASSERT_EQ(numbers_for(routes, 1, topic), expected) << step;
    ASSERT_EQ(numbers_for(routes, 0, topic), expected) << step;
  }
  for (std::uint64_t shard = 0; shard < 6; ++shard) {
    ProcessRoutes::Writing(routes).table().sweep(to_shard(shard), 0, 4);
  }
  EXPECT_TRUE(routes.empty());
  EXPECT_EQ(routes.bytes(), 0);
}

TEST(ProcessRoutes, a_sweep_forgets_high_counts_and_without_routes_changes_nothing) {
  RouteTable table({1, 2});
  for (int i = 0; i < 300; ++i) {
    table.add(kTenant, filter("a"), to_shard(0), 1);
  }
  const std::uint64_t version = table.version();
  table.sweep(to_shard(0), 0, 1);
  EXPECT_EQ(table.version(), version);
  table.sweep(to_shard(0), 0, 2);
  EXPECT_TRUE(table.add(kTenant, filter("a"), to_shard(0), 2));
  EXPECT_TRUE(table.remove(kTenant, filter("a"), to_shard(0), 2));
}

TEST(ProcessRoutes, a_route_to_a_shard_and_one_to_a_node_take_60_bytes_also_after_a_resend) {
  constexpr std::size_t kFilters = 12'000;
  ProcessRoutes routes({1, 2}, 4);
  for (std::uint32_t generation = 0; generation < 2; ++generation) {
    for (const Destination to : {to_shard(1), Destination::of(NodeId(1), false)}) {
      ProcessRoutes::Writing writing(routes);
      for (std::size_t i = 0; i < kFilters; ++i) {
        writing.table().add(kTenant, filter("device/" + std::to_string(i) + "/#"), to, generation);
      }
      writing.table().sweep(to, 0, generation);
    }
    EXPECT_LE(routes.bytes(), 60 * kFilters);
    EXPECT_EQ(routes.bytes_per_reader(), routes.bytes() / 4);
    RecordProperty("bytes", static_cast<int>(routes.bytes() / kFilters));
  }
}

// Each Writing moves the route of a topic to the next shard.
TEST(ProcessRoutes, readers_on_other_threads_see_whole_writings_and_never_an_older_one) {
  constexpr std::uint64_t kWritings = 200;
  const std::string topic = "t/a/a/a/a/a/a/a/a";
  ProcessRoutes routes({1, 2}, 2);
  ProcessRoutes::Writing(routes).table().add(kTenant, filter(topic), to_shard(0));
  std::atomic<std::uint64_t> written = 0;
  const auto read = [&](std::uint16_t reader) {
    for (std::uint64_t known = 0; known < kWritings;) {
      known = written;
      const ShardNumbers found = numbers_for(routes, reader, topic);
      ASSERT_EQ(found.size(), 1);
      ASSERT_GE(*found.begin(), known);
    }
  };
  const std::jthread first(read, std::uint16_t{0});
  const std::jthread second(read, std::uint16_t{1});
  std::mt19937 random(1);
  for (std::uint64_t next = 1; next <= kWritings; written = next++) {
    ProcessRoutes::Writing writing(routes);
    writing.table().sweep(to_shard(next - 1), 0, 1);
    for (int i = 0; i < 100; ++i) {
      writing.table().add(kTenant, filter(eight_levels(random, "a+")), to_shard(next));
    }
  }
}

TEST(PartRoutes, find_each_topic_in_one_shard_until_they_are_swept) {
  constexpr std::uint8_t kCount = 5;
  ProcessRoutes routes({1, 2}, 1);
  for (std::uint8_t index = 0; index < kCount; ++index) {
    ProcessRoutes::Writing(routes).table().add(with_part(kTenant, {index, kCount}), filter("#"),
                                               to_shard(index));
  }
  ProcessRoutes::Writing(routes).table().add(kTenant, filter("#"), to_shard(0));
  for (int number = 0; number < 100; ++number) {
    const std::string topic = std::to_string(number);
    const std::uint8_t part = mqtt::part_of_topic(topic, kCount);
    EXPECT_EQ(numbers_for(routes, 0, topic).size(), part == 0 ? 1 : 2);
    EXPECT_EQ(std::ranges::count(numbers_for(routes, 0, topic), part), 1);
  }
  for (std::uint8_t index = 0; index < kCount; ++index) {
    ProcessRoutes::Writing(routes).table().sweep(to_shard(index), 0, 1);
  }
  EXPECT_TRUE(routes.empty());
  EXPECT_FALSE(ProcessRoutes::Writing(routes).table().has_parts());
}

TEST(FullQueueRoutes, refuse_until_the_last_is_removed_or_swept) {
  ProcessRoutes routes({1, 2}, 1);
  const TenantId full = full_queues_of(kTenant);
  const auto refuses = [&](const std::string& topic) {
    return routes.is_refused(ThreadIndex(0), kTenant, name(topic));
  };
  ProcessRoutes::Writing(routes).table().add(kTenant, filter("b"), to_shard(1));
  ProcessRoutes::Writing(routes).table().add(full, filter("a/#"), to_shard(1));
  ProcessRoutes::Writing(routes).table().add(full, filter("a/#"), to_shard(2));
  EXPECT_FALSE(refuses("b"));
  EXPECT_TRUE(numbers_for(routes, 0, "a/1").empty());
  ProcessRoutes::Writing(routes).table().remove(full, filter("a/#"), to_shard(1));
  EXPECT_TRUE(refuses("a/1"));
  ProcessRoutes::Writing(routes).table().sweep(to_shard(2), 0, 1);
  EXPECT_FALSE(refuses("a/1"));
  EXPECT_FALSE(ProcessRoutes::Writing(routes).table().has_full_queues());
}

}  // namespace
}  // namespace godwit::routing
