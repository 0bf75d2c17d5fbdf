// A member leaves its shared group behind the messages that are on their way to it.
#include <gtest/gtest.h>

#include "tests/testkit/shorthand.h"

namespace godwit {
namespace {

TEST(GroupLeaves, the_only_member_gets_what_it_has_published_before_it_unsubscribes) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    testkit::FrontWorld world({.thread_count = 3, .seed = seed});
    const auto spec = seed % 2 == 0 ? testkit::ConnectSpec() : testkit::persistent_v5();
    testkit::TestClient& member = world.connect("member", spec, seed % 3);
    const std::string filter = "$share/g" + std::to_string(seed) + "/t";
    testkit::subscribe(member, filter, {.qos = mqtt::Qos::kAtLeastOnce});
    member.push(testkit::make_publish("t", "x", mqtt::Qos::kAtLeastOnce, 1));
    while (!member.has_packets() && world.step()) {
    }
    Bytes raw;
    member.send(testkit::make_unsubscribe(raw, filter, 2));
    EXPECT_EQ(testkit::texts_of(member.take_publishes()), std::vector<std::string>{"x"});
    member.find<mqtt::Unsuback>();
  }
}

}  // namespace
}  // namespace godwit
