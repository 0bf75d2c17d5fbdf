#include <gtest/gtest.h>

#include "broker/cli/bench/latencies.h"
#include "broker/cli/bench/ledger.h"
#include "broker/cli/bench/report.h"

namespace godwit::cli {
namespace {

TEST(BenchLedger, tells_loss_repeat_disorder_and_strangers_apart) {
  Ledger ledger(1);
  ledger.expect(0, 7);
  for (std::uint32_t place = 0; place < 5; ++place) {
    ledger.published(0);
    ledger.answered(0, place, /*is_accepted=*/place != 4);
  }
  for (const std::uint32_t place : {0U, 2U, 2U, 1U, 5U}) {
    ledger.received(7, 0, place);
  }
  EXPECT_FALSE(ledger.received(8, 0, 3));
  EXPECT_FALSE(ledger.received(7, 1, 0));
  const Tally& tally = ledger.tally();
  EXPECT_EQ(std::vector({tally.expected, tally.refused, tally.received, tally.repeated,
                         tally.out_of_order, tally.foreign, ledger.lost()}),
            (std::vector<std::uint64_t>{4, 1, 3, 1, 1, 3, 1}));
}

TEST(BenchReport, a_run_without_a_message_is_no_success) {
  const BenchResult result;
  EXPECT_FALSE(result.is_faultless());
  EXPECT_TRUE(bench_shortfall(result).starts_with("no message"));
}

TEST(BenchReport, names_a_rate_that_was_missed_by_more_than_a_tenth) {
  BenchResult result;
  result.tally = {.published = 90, .acknowledged = 90, .expected = 90, .received = 90};
  result.asked = 100;
  EXPECT_EQ(bench_shortfall(result), "");
  result.asked = 101;
  EXPECT_TRUE(bench_shortfall(result).starts_with("only 90 of 101 "));
  EXPECT_TRUE(result.is_faultless());
}

TEST(BenchLatencies, a_percentile_is_never_too_low_and_at_most_7_percent_too_high) {
  for (std::uint64_t time = 1; time < std::uint64_t{1} << 40U; time += time / 9 + 1) {
    Latencies latencies;
    latencies.add(std::chrono::microseconds(time));
    latencies.add(std::chrono::microseconds(time * 3));
    EXPECT_GE(latencies.percentile(0.5), time);
    EXPECT_LE(latencies.percentile(0.5), time + time * 7 / 100);
    EXPECT_EQ(latencies.percentile(1), time * 3);
  }
}

}  // namespace
}  // namespace godwit::cli
