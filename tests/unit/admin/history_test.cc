#include "broker/admin/metrics/history.h"

#include <gtest/gtest.h>

#include "base/telemetry/stages.h"

namespace godwit::admin {
namespace {

// The node receives ten messages and gains one connection in each second since `start`.
History::Reading steady_reading(std::uint64_t seconds, Instant start) {
  return {start + std::chrono::seconds(seconds),
          {.received = 10 * seconds, .stage_counts = {{0, seconds, 0}}, .connections = seconds}};
}

std::vector<HistorySample> steady_steps(std::uint64_t uptime_seconds, Instant start = {}) {
  History history;
  for (std::uint64_t second = 1; second <= uptime_seconds; ++second) {
    if (const auto reading = steady_reading(second, start); history.is_due(reading.time)) {
      history.add(reading);
    }
  }
  return history.steps_until(steady_reading(uptime_seconds, start));
}

using StepValues = std::vector<std::uint64_t>;

StepValues step_values(const std::vector<HistorySample>& steps,
                       std::uint64_t HistorySample::* field) {
  StepValues values;
  values.reserve(steps.size());
  for (const HistorySample& step : steps) {
    values.push_back(step.*field);
  }
  return values;
}

TEST(History, has_the_present_before_its_first_reading) {
  const auto steps = History().steps_until(steady_reading(1, {}));
  EXPECT_EQ(step_values(steps, &HistorySample::received), StepValues{10});
}

TEST(History, counts_its_steps_back_from_the_question) {
  const auto steps = steady_steps(76);
  EXPECT_EQ(step_values(steps, &HistorySample::received), (StepValues{300, 300, 160}));
  EXPECT_EQ(step_values(steps, &HistorySample::connections), (StepValues{76, 31, 1}));
  EXPECT_EQ(steps.at(1).stage_counts.at(0), (StepValues{0, 30}));
}

TEST(History, keeps_a_whole_hour_and_no_more) {
  for (const std::uint64_t uptime_seconds : {9'001U, 9'016U}) {
    EXPECT_EQ(step_values(steady_steps(uptime_seconds), &HistorySample::received),
              StepValues(kHistorySteps, 300));
  }
}

TEST(History, spreads_a_count_over_a_time_without_readings) {
  History history;
  history.add(steady_reading(0, {}));
  EXPECT_EQ(step_values(history.steps_until(steady_reading(120, {})), &HistorySample::received),
            (StepValues{300, 300, 300, 300, 0}));
}

TEST(History, aligns_a_restarted_node_that_has_another_clock) {
  std::vector<HistorySample> cluster;
  merge_history(cluster, steady_steps(46, Instant() + std::chrono::hours(7)));
  merge_history(cluster, steady_steps(91));
  EXPECT_EQ(step_values(cluster, &HistorySample::received), (StepValues{600, 460, 300, 10}));
  EXPECT_EQ(step_values(cluster, &HistorySample::nodes), (StepValues{2, 2, 1, 1}));
}

TEST(History, merges_each_figure_by_its_meaning) {
  std::vector<HistorySample> cluster;
  for (const HistorySample& node :
       {HistorySample{.cpu_microseconds = 5, .retained_messages = 7, .disk_free_bytes_min = 90},
        HistorySample{.retained_messages = 7, .memory_bytes = 4, .disk_free_bytes_min = 80},
        HistorySample{.cpu_microseconds = 2, .retained_messages = 6, .memory_bytes = 1}}) {
    merge_history(cluster, {&node, 1});
  }
  const HistorySample& all = cluster.at(0);
  EXPECT_EQ(all.cpu_microseconds, 7U);
  EXPECT_EQ(all.cpu_microseconds_max, 5U);
  EXPECT_EQ(all.memory_bytes, 5U);
  EXPECT_EQ(all.memory_bytes_max, 4U);
  EXPECT_EQ(all.retained_messages, 7U);
  EXPECT_EQ(all.disk_free_bytes_min, 80U);
}

TEST(History, bounds_what_another_node_sends) {
  const HistorySample large{.stage_counts = std::vector(10, StepValues(50, 1))};
  std::vector<HistorySample> cluster;
  merge_history(cluster, std::vector(2 * kHistorySteps, large));
  ASSERT_EQ(cluster.size(), kHistorySteps);
  EXPECT_EQ(cluster.back().stage_counts,
            std::vector(kStageNames.size(), StepValues(Histogram::kBuckets, 1)));
}

}  // namespace
}  // namespace godwit::admin
