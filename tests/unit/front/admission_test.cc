// These tests cover the admission queue and its window without a front. tests/sim/storm covers both
// together with a front.
#include "broker/front/connections/admission/admission.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <numeric>

#include <deque>

#include "tests/testkit/front_world.h"

namespace godwit::front {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class AdmissionTest : public testing::Test {
 protected:
  static ConnectionId client(std::uint32_t number) { return {ConnectionIndex(number), 1}; }

  void arrive(std::size_t count) {
    for (; count > 0; --count, ++arrived_) {
      if (admission_.enter(client(arrived_), now_)) {
        opening_.push_back(arrived_);
      }
    }
  }
  void admit() {
    while (const auto next = admission_.next(now_)) {
      (next->is_too_late ? too_late_ : opening_).push_back(next->connection.index.value());
    }
  }
  // The shards answer all pending opens after this time, and the next clients are admitted.
  void round_trip(Duration time, std::size_t messages_each = 0) {
    now_ += time;
    const std::deque<std::uint32_t> answered = std::exchange(opening_, {});
    for (const std::uint32_t number : answered) {
      admission_.opened(client(number), time, true, now_);
    }
    for (std::size_t left = answered.size() * messages_each; left > 0; --left) {
      admission_.count_message(100);
    }
    admit();
  }
  void hang_up(std::uint32_t number) {
    admission_.hung_up(client(number), now_);
    admission_.forget(client(number));
  }

  MetricSheet metrics_;
  testkit::QuietLogSink sink_;
  const Log log_{sink_};
  Admission admission_{ThreadIndex(0), metrics_, log_};
  Instant now_{std::chrono::hours(1)};
  std::uint32_t arrived_ = 0;
  std::deque<std::uint32_t> opening_;
  std::deque<std::uint32_t> too_late_;
};

TEST_F(AdmissionTest, lets_a_few_in_at_once_and_the_rest_in_order) {
  arrive(1'000);
  ASSERT_EQ(opening_.size(), AdmissionWindow::kFirstSessions);
  std::uint32_t next = 0;
  while (!opening_.empty()) {
    for (const std::uint32_t number : opening_) {
      ASSERT_EQ(number, next++);
    }
    round_trip(milliseconds(5));
  }
  EXPECT_EQ(next, 1'000U);
}

TEST_F(AdmissionTest, opens_fewer_sessions_at_a_time_if_much_waits_for_each) {
  arrive(10'000);
  round_trip(milliseconds(2), 500);
  for (int round = 0; round < 20; ++round) {
    round_trip(milliseconds(20), 500);
    EXPECT_LE(opening_.size(), 4U);
  }
  for (int round = 0; round < 50; ++round) {
    round_trip(milliseconds(20), 0);
  }
  EXPECT_GT(opening_.size(), 50U);
}

// Each client has 100 messages waiting and a Receive Maximum of 20.
TEST_F(AdmissionTest, keeps_to_the_window_while_the_first_queues_arrive_in_pieces) {
  arrive(10'000);
  std::array<std::size_t, 5> fetching{};  // The sessions that opened in each of the last rounds.
  for (std::size_t round = 0; round < 40; ++round) {
    fetching.at(round % fetching.size()) = opening_.size();
    const std::size_t messages = 20 * std::reduce(fetching.begin(), fetching.end());
    ASSERT_LE(messages, 1'250U) << "round " << round;
    for (std::size_t sent = 0; sent < messages; ++sent) {
      admission_.count_message(0);
    }
    round_trip(milliseconds(round == 0 ? 2 : 20));
  }
}

TEST_F(AdmissionTest, soon_opens_many_sessions_at_a_time_if_nothing_waits_for_them) {
  arrive(10'000);
  for (int round = 0; round < 12; ++round) {
    round_trip(milliseconds(round == 0 ? 2 : 20));
  }
  EXPECT_GT(opening_.size(), 100U);
}

// A slow disk has a long round trip, and takes many sessions in each.
TEST_F(AdmissionTest, widens_the_window_while_answers_stay_quick_and_narrows_it_when_they_queue) {
  arrive(20'000);
  for (int round = 0; round < 45; ++round) {
    round_trip(milliseconds(20), 200);
  }
  EXPECT_GT(opening_.size(), 100U);
  for (int round = 0; round < 30; ++round) {
    round_trip(milliseconds(90), 200);
  }
  EXPECT_LE(opening_.size(), 6U);
}

TEST_F(AdmissionTest, lets_others_pass_sessions_without_an_answer_but_ever_more_slowly) {
  arrive(1'000);
  const Instant began = now_;
  now_ = admission_.next_deadline();
  EXPECT_EQ(now_ - began, milliseconds(100));
  admit();
  EXPECT_EQ(opening_.size(), 2 * AdmissionWindow::kFirstSessions);
  while (now_ < began + seconds(5)) {
    now_ = admission_.next_deadline();
    admit();
  }
  EXPECT_LE(opening_.size(), 12 * AdmissionWindow::kFirstSessions);
}

TEST_F(AdmissionTest, passes_over_a_client_that_has_hung_up) {
  arrive(10);
  hang_up(8);
  round_trip(milliseconds(5));
  EXPECT_THAT(opening_, testing::ElementsAre(9));
}

TEST_F(AdmissionTest, refuses_at_once_a_client_that_would_wait_beyond_its_keep_alive) {
  arrive(2'000);
  EXPECT_TRUE(admission_.has_room_for(60, now_));  // The rate is not known yet.
  round_trip(milliseconds(2), 2'000);
  for (int round = 0; round < 120; ++round) {
    round_trip(milliseconds(90), 2'000);
  }
  // About eleven clients get in each second, so the rest need nearly three minutes.
  EXPECT_FALSE(admission_.has_room_for(60, now_));
  EXPECT_TRUE(admission_.has_room_for(300, now_));
  EXPECT_TRUE(admission_.has_room_for(0, now_));
}

TEST_F(AdmissionTest, sends_away_those_that_would_give_up_as_the_first_ones_did) {
  arrive(100);
  now_ += seconds(2);
  arrive(100);
  now_ += seconds(2);
  for (std::uint32_t number = 8; number < 50; ++number) {
    hang_up(number);
  }
  opening_.clear();
  admit();
  EXPECT_EQ(too_late_.size(), 50U);
  EXPECT_EQ(opening_.front(), 100U);
}

TEST_F(AdmissionTest, learns_no_impatience_from_a_client_that_hangs_up_in_a_loop) {
  arrive(100);
  now_ += seconds(10);
  for (int loop = 0; loop < 1'000; ++loop) {
    arrive(1);
    now_ += milliseconds(1);
    hang_up(arrived_ - 1);
  }
  admit();
  EXPECT_TRUE(too_late_.empty());
}

TEST_F(AdmissionTest, paces_handshakes_only_while_the_queue_is_long) {
  arrive(Admission::kLongQueue);
  EXPECT_EQ(admission_.take_departures(), std::nullopt);
  arrive(1'000);
  EXPECT_EQ(admission_.take_departures(), 0U);
  round_trip(milliseconds(5), 200);
  EXPECT_EQ(admission_.take_departures(), opening_.size());
}

TEST_F(AdmissionTest, logs_a_long_wait_with_its_cause_and_its_end) {
  arrive(100);
  round_trip(milliseconds(2), 1'000);
  for (int round = 0; round < 25; ++round) {
    round_trip(milliseconds(50), 1'000);
  }
  EXPECT_THAT(sink_.last_line, testing::ContainsRegex("clients_waiting.*limited_by=messages"));
  while (!opening_.empty()) {
    round_trip(milliseconds(1));
  }
  EXPECT_THAT(sink_.last_line, testing::HasSubstr("clients_admitted admitted=92 refused=0"));
}

TEST_F(AdmissionTest, sends_only_a_few_away_when_a_gateway_fails_in_a_storm) {
  arrive(5'000);
  now_ += seconds(4);
  for (std::uint32_t number = 8; number < 38; ++number) {
    hang_up(number);
  }
  admit();
  EXPECT_LT(too_late_.size(), 100U);
}

}  // namespace
}  // namespace godwit::front
