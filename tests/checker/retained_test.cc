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

// A resumed session gets what it has not acknowledged again, with its packet id.
TEST(Retained, comes_again_behind_newer_values_only_as_a_resend) {
  constexpr Topic kValue{TopicKind::kKept, 0};
  const auto violations = [&](bool duplicate, std::uint16_t packet_id, std::uint32_t connection) {
    Event kept = message(1, 1, kValue);
    Event live = message(2, 1, kValue);
    kept.packet_id = 7;
    live.packet_id = 8;
    Event reader{.qos = 1, .node = 1, .client = 1, .connection = 1, .kept_seconds = 60};
    Chronicle chronicle;
    chronicle.connect(0, kPublisher).connect(0, reader).publish(10, kept);
    chronicle.subscribe(20, {.qos = 1, .client = 1, .connection = 1, .topic = kValue});
    chronicle.publish(40, live).deliver(50, live, reader);
    reader.retain = true;
    chronicle.deliver(30, kept, reader);
    if (connection != reader.connection) {
      chronicle.close(60, reader);
      reader.connection = connection;
      chronicle.connect(70, reader);
    }
    reader.duplicate = duplicate;
    kept.packet_id = packet_id;
    return chronicle.deliver(80, kept, reader).count(Invariant::kRetained);
  };
  EXPECT_EQ(violations(true, 7, 2), 0U);
  EXPECT_EQ(violations(false, 7, 2), 1U) << "without DUP";
  EXPECT_EQ(violations(true, 9, 2), 1U) << "under another packet id";
  EXPECT_EQ(violations(true, 7, 1), 1U) << "on the same connection";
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
