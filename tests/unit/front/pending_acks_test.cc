#include "broker/front/shards/pending_acks.h"

#include <gtest/gtest.h>

#include <array>

#include "broker/front/state/session_table.h"

namespace godwit::front {
namespace {

class PendingAcksTest : public testing::Test {
 protected:
  void TearDown() override {
    for (Connection* connection : {&one_, &two_}) {
      wire_.drop_output(*connection);
    }
  }
  Connection& open(SessionSlot& slot) {
    Connection& connection = table_.add(Instant());
    connection.state = Open{&slot};
    return connection;
  }
  std::uint64_t publish(Connection& connection) {
    return pending_acks_.add(connection, {.packet_id = mqtt::PacketId(1), .parts = 1, .bytes = 60});
  }

  MetricSheet metrics_;
  FrontProbe probe_{metrics_};
  Instant now_{};
  Wire wire_{probe_, now_};
  ConnectionTable table_;
  std::array<SessionSlot, 2> slots_;
  Connection& one_ = open(slots_[0]);
  Connection& two_ = open(slots_[1]);
  PendingAcks pending_acks_{{.waiting_bytes_max = 100}, table_, wire_};
};

TEST_F(PendingAcksTest, hold_back_who_publishes_while_much_waits) {
  publish(one_);
  EXPECT_FALSE(one_.waits_for_disk());
  publish(two_);
  EXPECT_TRUE(two_.waits_for_disk());
}

TEST_F(PendingAcksTest, let_nobody_wait_for_what_others_have_published) {
  publish(one_);
  const std::uint64_t its = publish(two_);
  pending_acks_.part_done(its);
  EXPECT_FALSE(two_.waits_for_disk());
  EXPECT_EQ(pending_acks_.bytes(), 60U);
}

// The timer of the keep alive may fire before the packets that waited in the socket are read.
TEST_F(PendingAcksTest, begin_the_keep_alive_anew_when_they_end_a_hold) {
  one_.keep_alive_seconds = two_.keep_alive_seconds = 2;
  const std::uint64_t not_held = publish(one_);
  const std::uint64_t held = publish(two_);
  now_ += std::chrono::seconds(10);
  pending_acks_.part_done(not_held);
  pending_acks_.part_done(held);
  EXPECT_EQ(keep_alive_deadline(one_), Instant() + std::chrono::seconds(3));
  EXPECT_EQ(keep_alive_deadline(two_), now_ + std::chrono::seconds(3));
}

}  // namespace
}  // namespace godwit::front
