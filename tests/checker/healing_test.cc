// Tests the measured recovery time after a fault, and the judge's verdict on it.
#include <gtest/gtest.h>

#include <utility>

#include "tests/checker/chronicle.h"

namespace godwit::checker {
namespace {

constexpr std::uint64_t kHealed = 5'000;
constexpr Event kTries{.node = 2, .client = 1, .connection = 1};
constexpr Event kTriesAgain{.node = 3, .client = 1, .connection = 2};
constexpr Event kIsOutside{.what = What::kConnecting, .node = 2, .client = 1, .connection = 1};

// Returns a history with a hundred answers a second for three seconds, and then a fault. The same
// rate resumes at `resumes_ms` and lasts to the end.
Chronicle fault_at_a_steady_rate(std::uint64_t resumes_ms, std::uint64_t end_ms) {
  Chronicle chronicle;
  chronicle.connect(0, kPublisher);
  std::uint32_t sequence = 0;
  const auto publish = [&](std::uint64_t from_ms, std::uint64_t to_ms) {
    for (std::uint64_t ms = from_ms; ms < to_ms; ms += 10) {
      chronicle.publish(ms, message(++sequence, 1));
    }
  };
  publish(10, 3'000);
  chronicle.add(3'100, {.what = What::kHurry}).add(3'100, {.what = What::kFault, .node = 2});
  chronicle.add(kHealed, {.what = What::kHealed});
  publish(resumes_ms, end_ms - 10);
  return std::move(chronicle.end(end_ms));
}

Fault fault_of(Chronicle& chronicle) {
  Facts facts;
  for (const Event& event : chronicle.events()) {
    facts.learn(event);
  }
  return facts.faults().front();
}

std::uint64_t milliseconds(std::uint64_t at_ns) { return at_ns / kMillisecond; }

TEST(Healing, is_over_when_everybody_is_in) {
  Chronicle chronicle = fault_at_a_steady_rate(kHealed, 20'000);
  chronicle.add(4'000, kIsOutside);
  chronicle.close(7'000, kTries).connect(8'000, kTriesAgain);
  EXPECT_EQ(milliseconds(fault_of(chronicle).all_in_ns), 8'002U);
  EXPECT_EQ(chronicle.told(), "");
}

TEST(Healing, does_not_wait_for_who_is_away_by_itself) {
  Chronicle chronicle = fault_at_a_steady_rate(kHealed, 20'000);
  chronicle.connect(0, kTries).close(4'000, kTries);
  EXPECT_EQ(milliseconds(fault_of(chronicle).all_in_ns), kHealed + 1);
}

TEST(Healing, takes_as_long_as_less_is_answered) {
  Chronicle chronicle = fault_at_a_steady_rate(12'000, 20'000);
  const std::uint64_t as_usual = milliseconds(fault_of(chronicle).as_usual_ns);
  EXPECT_GT(as_usual, 12'800U);
  EXPECT_LT(as_usual, 13'100U);
  EXPECT_EQ(chronicle.told(), "");
}

TEST(Healing, has_its_time) {
  Chronicle late = fault_at_a_steady_rate(kHealed, 20'000);
  late.add(4'000, kIsOutside);
  EXPECT_EQ(late.count(Invariant::kAnswers), 1U) << late.told();
  Chronicle slow = fault_at_a_steady_rate(36'000, 40'000);
  EXPECT_EQ(slow.count(Invariant::kAnswers), 1U) << slow.told();
}

TEST(Healing, is_not_judged_if_the_next_fault_came_first) {
  Chronicle chronicle = fault_at_a_steady_rate(13'000, 13'500);
  EXPECT_EQ(fault_of(chronicle).as_usual_ns, 0U);
  EXPECT_EQ(chronicle.told(), "");
}

}  // namespace
}  // namespace godwit::checker
