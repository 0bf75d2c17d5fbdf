// One client subscribes while another publishes with RETAIN. The message comes exactly once, live
// or as a retained one, whichever turn of the SUBSCRIBE it meets.

#include <gtest/gtest.h>

#include <string>
#include <tuple>

#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

struct SubscribeRace {
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  testkit::ConnectSpec publisher;
  int reads_before = 0;  // A session reads for one subscription in each turn.
  const char* filter = "";
  int turns = 0;  // Number of turns between the SUBSCRIBE and the PUBLISH.
};

std::size_t copies_in(const SubscribeRace& race) {
  testkit::FrontWorld world;
  testkit::TestClient& publisher = world.connect("publisher", race.publisher);
  testkit::TestClient& reader = world.connect("reader", testkit::persistent_v5());
  for (int i = 0; i <= race.reads_before; ++i) {
    Bytes raw;
    const std::string filter = i == race.reads_before ? race.filter : std::to_string(i) + "/#";
    reader.push(
        testkit::make_subscribe(raw, filter, {.qos = race.qos}, static_cast<std::uint16_t>(i + 1)));
  }
  for (int turn = 0; turn < race.turns; ++turn) {
    world.step();
  }
  publisher.send(testkit::make_publish("t/a", "new", race.qos, testkit::id_for(race.qos, 1), true));
  return reader.take_publishes().size();
}

class RetainedRace : public testing::TestWithParam<std::tuple<mqtt::Qos, bool>> {
 protected:
  static void expect_one_copy_at_every_turn(int reads_before, const char* filter) {
    const auto [qos, publisher_is_durable] = GetParam();
    const auto publisher = publisher_is_durable ? testkit::persistent_v5() : testkit::ConnectSpec();
    for (int turns = 0; turns < 12; ++turns) {
      EXPECT_EQ(copies_in({qos, publisher, reads_before, filter, turns}), 1U)
          << filter << " after " << turns << " turns";
    }
  }
};

TEST_P(RetainedRace, a_message_that_meets_the_subscribe_is_not_missed) {
  expect_one_copy_at_every_turn(0, "t/#");
  expect_one_copy_at_every_turn(0, "t/a");
}

TEST_P(RetainedRace, a_message_that_meets_a_later_read_is_not_repeated) {
  expect_one_copy_at_every_turn(1, "t/#");
  expect_one_copy_at_every_turn(3, "t/#");
}

INSTANTIATE_TEST_SUITE_P(EveryQosAndPublisher, RetainedRace,
                         testing::Combine(testing::ValuesIn(testkit::kEveryQos), testing::Bool()));

}  // namespace
}  // namespace godwit
