#include "base/telemetry/sampler.h"

#include <gtest/gtest.h>

namespace godwit {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

class SamplerTest : public testing::Test {
 protected:
  struct Tally {
    std::uint64_t due = 0;
    std::uint64_t samples = 0;
    std::uint64_t weight = 0;
  };
  Tally run(int events, Duration gap) {
    Tally tally;
    for (int event = 0; event < events; ++event) {
      now_ += gap;
      sampler_.look(now_);
      if (sampler_.is_due()) {
        const std::uint32_t weight = sampler_.take(now_);
        tally = {tally.due + 1, tally.samples + (weight != 0 ? 1 : 0), tally.weight + weight};
      }
    }
    return tally;
  }

  Sampler sampler_;
  Instant now_;
};

TEST_F(SamplerTest, takes_every_event_of_a_slow_stream) {
  EXPECT_EQ(run(100, milliseconds(10)).samples, 100U);
}

TEST_F(SamplerTest, takes_about_a_hundred_a_second_whose_weights_add_up) {
  for (const int per_second : {1'000, 20'000, 500'000}) {
    const Tally tally = run(2 * per_second, microseconds(1'000'000 / per_second));
    EXPECT_GE(tally.samples, 100U) << per_second;
    EXPECT_LE(tally.due, 410U) << per_second;
    EXPECT_NEAR(static_cast<double>(tally.weight), 2 * per_second, per_second / 50.0) << per_second;
  }
}

TEST_F(SamplerTest, takes_the_first_event_after_a_burst_and_a_pause) {
  run(100'000, microseconds(1));
  EXPECT_EQ(run(1, std::chrono::seconds(1)).weight, 1U);
}

TEST_F(SamplerTest, samples_no_more_while_every_event_is_due) {
  run(10'001, microseconds(100));
  sampler_.stop_at_all(true);
  const Tally tally = run(10'000, microseconds(100));
  EXPECT_EQ(tally.due, 10'000U);
  EXPECT_LE(tally.samples, 200U);
  EXPECT_NEAR(static_cast<double>(tally.weight), 10'000, 200);
  sampler_.stop_at_all(false);
  EXPECT_LE(run(10'000, microseconds(100)).due, 200U);
}

}  // namespace
}  // namespace godwit
