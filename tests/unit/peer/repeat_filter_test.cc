#include "cluster/peer/support/repeat_filter.h"

#include <gtest/gtest.h>

#include <vector>

namespace godwit::peer {
namespace {

Instant at_second(int second) { return Instant(std::chrono::seconds(second)); }

TEST(RepeatFilter, admits_a_lasting_problem_ever_more_rarely_and_counts_all) {
  RepeatFilter filter;
  std::vector<int> minutes;
  std::uint64_t total = 0;
  for (int second = 0; second <= 3'600; ++second) {
    if (const auto count = filter.admit("away", at_second(second))) {
      minutes.push_back(second / 60);
      total += *count;
    }
  }
  EXPECT_EQ(minutes, (std::vector{0, 1, 3, 7, 15, 30, 45, 60}));
  EXPECT_EQ(total, 3'601U);
}

TEST(RepeatFilter, admits_another_problem_at_once) {
  RepeatFilter filter;
  EXPECT_EQ(filter.admit("away", at_second(0)), 1U);
  EXPECT_EQ(filter.admit("refused", at_second(1)), 1U);
  EXPECT_EQ(filter.admit("away", at_second(2)), std::nullopt);
}

TEST(RepeatFilter, admits_a_problem_at_once_that_was_over) {
  RepeatFilter filter;
  for (int second = 0; second <= 900; ++second) {
    static_cast<void>(filter.admit("away", at_second(second)));
  }
  EXPECT_EQ(filter.admit("away", at_second(960)), 1U);
}

TEST(RepeatFilter, is_bounded_however_many_problems_a_stranger_makes_up) {
  RepeatFilter filter;
  std::size_t lines = 0;
  for (int number = 0; number < 1'000; ++number) {
    lines += filter.admit(std::to_string(number), at_second(0)) ? 1 : 0;
  }
  EXPECT_EQ(lines, RepeatFilter::kProblemsMax + 1);
}

}  // namespace
}  // namespace godwit::peer
