// These tests cover the subscriptions of a session and the routes that the shard announces.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::Owned;
using records::Subscribe;
using records::Unsubscribe;
using testing::ElementsAre;
using testing::IsEmpty;

class SubscriptionTest : public testing::Test {
 protected:
  SubscriptionTest() {
    kit_.attach();
    by_ = kit_.open("a");
  }

  std::vector<std::string> subscribe(const std::string& filter,
                                     mqtt::Qos qos = mqtt::Qos::kAtLeastOnce) {
    return kit_.apply(Subscribe{by_, {{filter, {.qos = qos}}}});
  }
  std::vector<std::string> filters() {
    std::vector<std::string> all;
    for (const Subscribe::One& one :
         kit_.shard().sessions().subscriptions(*kit_.shard().sessions().find(by_))) {
      all.push_back(one.filter);
    }
    return all;
  }

  ShardKit kit_;
  Owned by_;
};

TEST_F(SubscriptionTest, ends_one_filter_and_leaves_the_others) {
  kit_.apply(Subscribe{by_,
                       {{"a", {.qos = mqtt::Qos::kAtLeastOnce, .identifier = 1}},
                        {"b", {.qos = mqtt::Qos::kAtLeastOnce, .identifier = 2}},
                        {"c", {.qos = mqtt::Qos::kAtLeastOnce, .identifier = 3}}}});
  kit_.apply(Unsubscribe{by_, {"a", "never"}});
  EXPECT_THAT(kit_.publish({{"a", "x"}, {"b", "x"}, {"c", "x"}}),
              ElementsAre("deliver 1 id 1 b:x q1 #2", "deliver 1 id 2 c:x q1 #3"));
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(kit_.publish({{"a", "x"}, {"b", "x"}, {"c", "x"}}),
              ElementsAre("deliver 1 id 3 b:x q1 #2", "deliver 1 id 4 c:x q1 #3"));
}

// P-1: nodes do not send a publish to a shard that has no matching route.
TEST_F(SubscriptionTest, is_told_as_a_route_while_it_brings_messages) {
  EXPECT_THAT(subscribe("t/#"), ElementsAre("route +t/#"));
  EXPECT_THAT(subscribe("t/#", mqtt::Qos::kExactlyOnce), IsEmpty());
  EXPECT_THAT(subscribe("t/#", mqtt::Qos::kAtMostOnce), ElementsAre("route -t/#"));
  EXPECT_THAT(subscribe("t/#"), ElementsAre("route +t/#"));
  EXPECT_THAT(kit_.apply(Unsubscribe{by_, {"t/#", "t/#"}}), ElementsAre("route -t/#"));
  EXPECT_THAT(subscribe("u", mqtt::Qos::kAtMostOnce), IsEmpty());
}

TEST_F(SubscriptionTest, is_no_route_any_more_when_the_session_ends) {
  subscribe("t");
  subscribe("u");
  subscribe("v", mqtt::Qos::kAtMostOnce);
  EXPECT_THAT(kit_.apply(records::Close{.by = by_, .expiry_interval_seconds = 0}),
              ElementsAre("ended 1", "route -t", "route -u"));
}

// The group's home delivers the messages, so it has to know the members.
TEST_F(SubscriptionTest, to_a_group_is_kept_and_matches_nothing_by_itself) {
  EXPECT_THAT(subscribe("$share/g/t"), ElementsAre("route +$share/g/t"));
  subscribe("b");
  EXPECT_THAT(kit_.publish({{"t", "x"}}), IsEmpty());
  EXPECT_THAT(filters(), ElementsAre("$share/g/t", "b"));
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(filters(), ElementsAre("$share/g/t", "b"));
  EXPECT_THAT(kit_.publish({{"t", "x"}}), IsEmpty());
  EXPECT_THAT(kit_.apply(Unsubscribe{by_, {"$share/g/t"}}), ElementsAre("route -$share/g/t"));
  kit_.flush();
  kit_.restart();
  EXPECT_THAT(filters(), ElementsAre("b"));
}

TEST_F(SubscriptionTest, has_all_its_options_after_a_restart) {
  const records::SubscriptionRecord options{.qos = mqtt::Qos::kExactlyOnce,
                                            .no_local = true,
                                            .retain_as_published = true,
                                            .all_topics_allowed = true,
                                            .identifier = 7};
  kit_.apply(Subscribe{by_, {{"t", options}, {"$share/g/t", options}}});
  kit_.flush();
  kit_.restart();
  for (const std::string filter : {"t", "$share/g/t"}) {
    EXPECT_EQ(kit_.shard().sessions().subscription(*kit_.shard().sessions().find(by_), filter),
              options);
  }
}

}  // namespace
}  // namespace godwit::shard
