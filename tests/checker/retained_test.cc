// Tests that a cleared retained message stays cleared, and that all nodes agree.
#include <gtest/gtest.h>

#include <utility>

#include "tests/checker/chronicle.h"

namespace godwit::checker {
namespace {

constexpr Topic kPassing{TopicKind::kPassing, 0};
constexpr Topic kCommon{TopicKind::kCommon, 0};
// This reader has a new session each time, and gets only retained messages.
constexpr Event kRetainedReader{.qos = 1, .node = 1, .client = 1, .connection = 1, .retain = true};

TEST(Retained, stays_cleared) {
  const Event first = message(1, 1, kPassing);
  Event second = message(2, 1, kPassing);
  second.clears = true;
  Chronicle chronicle;
  chronicle.connect(0, kPublisher)
      .connect(0, kRetainedReader)
      .publish(10, first)
      .publish(20, second);
  chronicle.subscribe(30, {.qos = 1, .client = 1, .connection = 1, .topic = first.topic});
  EXPECT_EQ(Chronicle(chronicle).end(100).told(), "") << "nothing is there";
  EXPECT_EQ(chronicle.deliver(40, first, kRetainedReader).end(100).count(Invariant::kRetained), 1U);
}

// Returns a history with two messages on a topic with several writers. The arguments say which one
// a reader gets at the first and at the second node; 0 means none.
Chronicle tour(std::uint32_t at_first, std::uint32_t at_second) {
  Chronicle chronicle;
  chronicle.connect(0, kPublisher);
  chronicle.publish(10, message(1, 1, kCommon)).publish(20, message(2, 1, kCommon));
  Event reader = kRetainedReader;
  for (const std::uint32_t found : {at_first, at_second}) {
    const std::uint64_t begin = 100ULL * reader.connection;
    chronicle.add(begin, {.what = What::kTour, .node = reader.node}).connect(begin + 1, reader);
    chronicle.subscribe(begin + 10, {.qos = 1,
                                     .node = reader.node,
                                     .client = 1,
                                     .connection = reader.connection,
                                     .topic = kCommon});
    if (found > 0) {
      chronicle.deliver(begin + 20, message(found, 1, kCommon), reader);
    }
    chronicle.close(begin + 50, reader);
    ++reader.node;
    ++reader.connection;
  }
  return std::move(chronicle.end(1000));
}

TEST(Retained, is_the_same_at_every_node) {
  EXPECT_EQ(tour(2, 2).told(), "");
  EXPECT_EQ(tour(2, 1).count(Invariant::kAgreement), 1U) << "another one";
  EXPECT_EQ(tour(2, 0).count(Invariant::kAgreement), 1U) << "nothing";
  EXPECT_EQ(tour(0, 2).count(Invariant::kAgreement), 1U) << "nothing";
}

}  // namespace
}  // namespace godwit::checker
