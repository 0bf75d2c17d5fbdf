// Tests the rules on expired messages and on false reports of no subscribers.
#include <gtest/gtest.h>

#include <utility>

#include "tests/checker/chronicle.h"

namespace godwit::checker {
namespace {

constexpr Topic kBrief{TopicKind::kBrief, 0};
constexpr Event kReader{.qos = 2, .node = 2, .client = 1, .connection = 1, .kept_seconds = 3600};
constexpr Event kMessage{
    .qos = 1, .node = 1, .client = 0, .connection = 1, .sequence = 1, .value = 1, .topic = kBrief};

// The reader is offline from `left_ms` to `back_ms`, then gets a message published at 3,000 ms.
Chronicle back_for_it(std::uint64_t left_ms, std::uint64_t back_ms) {
  Event later = kReader;
  later.connection = 2;
  later.present = true;
  Chronicle chronicle;
  chronicle.connect(0, kPublisher).connect(0, kReader);
  chronicle.subscribe(10, {.qos = 2, .client = 1, .connection = 1, .topic = kBrief});
  chronicle.publish(3'000, kMessage).close(left_ms, kReader).connect(back_ms, later);
  return std::move(chronicle.deliver(back_ms + 10, kMessage, later).end(100'000));
}

TEST(Reach, ends_with_the_expiry_of_what_waits) {
  EXPECT_EQ(back_for_it(500, 4'000).told(), "") << "in time";
  EXPECT_EQ(back_for_it(500, 9'000).count(Invariant::kExpiry), 1U);
  EXPECT_EQ(back_for_it(3'500, 9'000).told(), "") << "may have been in flight";
}

// A message that the broker has begun to send is resent.
TEST(Reach, does_not_end_for_who_may_have_been_let_in) {
  Event attempt = kReader;
  attempt.connection = 2;
  Event later = kReader;
  later.connection = 3;
  later.present = true;
  for (const auto& [ends_ms, violations] : {std::pair(2'000, 1U), std::pair(8'000, 0U)}) {
    Chronicle chronicle;
    chronicle.connect(0, kPublisher).connect(0, kReader).close(500, kReader);
    attempt.what = What::kConnecting;
    chronicle.add(1'000, attempt).close(static_cast<std::uint64_t>(ends_ms), attempt);
    chronicle.publish(3'500, kMessage).connect(9'000, later).deliver(9'010, kMessage, later);
    EXPECT_EQ(chronicle.end(100'000).count(Invariant::kExpiry), violations);
  }
}

TEST(Reach, includes_everybody_who_has_subscribed) {
  Chronicle chronicle;
  chronicle.connect(0, kPublisher).connect(0, kReader).publish(5, kMessage);
  chronicle.events().back().reason = 0x10;
  chronicle.subscribe(20, {.qos = 2, .client = 1, .connection = 1, .topic = kBrief});
  EXPECT_EQ(Chronicle(chronicle).end(100).told(), "");
  Event second = kMessage;
  second.sequence = 2;
  chronicle.publish(30, second);
  chronicle.events().back().reason = 0x10;
  EXPECT_EQ(chronicle.end(100).count(Invariant::kRouting), 1U);
}

}  // namespace
}  // namespace godwit::checker
