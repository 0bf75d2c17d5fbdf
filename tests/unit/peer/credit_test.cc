// These tests cover both ends of a stream's credit, and the pause between dials.
#include <gtest/gtest.h>

#include <deque>

#include "cluster/peer/flow/backoff.h"
#include "cluster/peer/flow/receive_window.h"
#include "cluster/peer/flow/send_queue.h"

namespace godwit::peer {
namespace {

using Tokens = std::vector<SendToken>;

std::size_t size_of(const SendQueue::Gathered& batch) {
  std::size_t size = 0;
  for (const Bytes& part : batch.parts) {
    size += part.size();
  }
  return size;
}

TEST(SendQueue, gathers_what_waits) {
  SendQueue queue(1000);
  queue.push(SendToken(1), Bytes(10));
  queue.push(SendToken(2), Bytes(20));
  const auto batch = queue.next(1000);
  ASSERT_TRUE(batch.has_value());
  EXPECT_EQ(batch->number, BatchNumber(1));
  EXPECT_EQ(size_of(*batch), kBatchHeadBytes + 30);
  EXPECT_FALSE(queue.next(1000).has_value());
  Tokens delivered;
  EXPECT_TRUE(queue.confirm(BatchNumber(1), delivered).has_value());
  EXPECT_EQ(delivered, (Tokens{SendToken(1), SendToken(2)}));
}

TEST(SendQueue, sends_no_more_than_the_peer_takes) {
  SendQueue queue(10'000);
  for (std::uint64_t i = 0; i < 5; ++i) {
    queue.push(SendToken(i), Bytes(100));
  }
  EXPECT_EQ(size_of(queue.next(250).value()), kBatchHeadBytes + 200);
  EXPECT_FALSE(queue.next(250).has_value());
  Tokens delivered;
  EXPECT_TRUE(queue.confirm(BatchNumber(1), delivered).has_value());
  EXPECT_EQ(size_of(queue.next(250).value()), kBatchHeadBytes + 200);
}

TEST(SendQueue, lets_one_go_alone_that_is_larger_than_every_limit) {
  SendQueue queue(1000);
  EXPECT_TRUE(queue.fits(5000));
  queue.push(SendToken(1), Bytes(5000));
  EXPECT_FALSE(queue.fits(1));
  EXPECT_TRUE(queue.next(100).has_value());
  EXPECT_FALSE(queue.fits(1)) << "it is not confirmed yet";
  Tokens delivered;
  EXPECT_TRUE(queue.confirm(BatchNumber(1), delivered).has_value());
  EXPECT_TRUE(queue.fits(1000));
}

TEST(SendQueue, refuses_a_receipt_for_what_was_never_sent_or_is_confirmed) {
  SendQueue queue(1000);
  queue.push(SendToken(1), Bytes(10));
  static_cast<void>(queue.next(1000));
  Tokens delivered;
  EXPECT_EQ(queue.confirm(BatchNumber(2), delivered), fail(Refusal::kMalformedReceipt));
  EXPECT_EQ(queue.confirm(BatchNumber(0), delivered), fail(Refusal::kMalformedReceipt));
  EXPECT_TRUE(delivered.empty());
  EXPECT_TRUE(queue.confirm(BatchNumber(1), delivered).has_value());
  EXPECT_EQ(queue.confirm(BatchNumber(1), delivered), fail(Refusal::kMalformedReceipt));
}

TEST(SendQueue, gives_back_everything_that_is_lost) {
  SendQueue queue(1000);
  queue.push(SendToken(1), Bytes(10));
  static_cast<void>(queue.next(1000));
  queue.push(SendToken(2), Bytes(10));
  Tokens lost;
  queue.lose_all(lost);
  EXPECT_EQ(lost, (Tokens{SendToken(1), SendToken(2)}));
}

TEST(ReceiveWindow, takes_batches_in_order_and_once) {
  ReceiveWindow window(1000);
  EXPECT_EQ(window.arrived(BatchNumber(2), 10), fail(Refusal::kReplayedBatch));
  EXPECT_TRUE(window.arrived(BatchNumber(1), 10).has_value());
  window.taken();
  EXPECT_EQ(window.arrived(BatchNumber(1), 10), fail(Refusal::kReplayedBatch));
}

TEST(ReceiveWindow, confirms_only_what_was_taken) {
  ReceiveWindow window(1000);
  ASSERT_TRUE(window.arrived(BatchNumber(1), 10).has_value());
  EXPECT_FALSE(window.owes());
  window.taken();
  ASSERT_TRUE(window.arrived(BatchNumber(2), 10).has_value());
  EXPECT_EQ(window.receipt(), BatchNumber(1));
}

// A sender that stays within its credit is never refused, for any sizes and any timing of receipts.
TEST(Credit, is_the_same_on_both_sides) {
  constexpr std::size_t kCredit = 1000;
  SendQueue queue(100'000);
  ReceiveWindow window(kCredit);
  std::deque<BatchNumber> receipts;  // Receipts in flight.
  Tokens delivered;
  std::uint64_t chance = 1;
  for (std::uint64_t i = 0; i < 10'000; ++i) {
    chance = chance * 6364136223846793005U + 1442695040888963407U;
    const std::uint64_t dice = chance >> 40U;
    if (queue.fits(dice % 700)) {
      queue.push(SendToken(i), Bytes(1 + dice % 700));
    }
    if (const auto batch = queue.next(kCredit)) {
      ASSERT_TRUE(window.arrived(batch->number, size_of(*batch)).has_value()) << i;
      window.taken();
    }
    if (dice % 3 == 0 && window.owes()) {
      receipts.push_back(window.receipt());
    }
    if (dice % 5 == 0 && !receipts.empty()) {
      ASSERT_TRUE(queue.confirm(receipts.front(), delivered).has_value()) << i;
      receipts.pop_front();
    }
  }
  EXPECT_GT(delivered.size(), 1000U);
}

TEST(ReceiveWindow, refuses_who_sends_more_than_his_credit) {
  ReceiveWindow window(1000);
  ASSERT_TRUE(window.arrived(BatchNumber(1), 600).has_value());
  window.taken();
  EXPECT_EQ(window.arrived(BatchNumber(2), 600), fail(Refusal::kOverCredit));
}

TEST(Backoff, doubles_up_to_its_bound_and_leaves_half_to_chance) {
  class Least final : public Random {
    std::uint64_t next_u64() override { return 0; }
  } random;
  using std::chrono::milliseconds;
  Backoff backoff(milliseconds(100), milliseconds(300));
  EXPECT_EQ(backoff.next(random), milliseconds(50));
  EXPECT_EQ(backoff.next(random), milliseconds(100));
  EXPECT_EQ(backoff.next(random), milliseconds(150));
  EXPECT_EQ(backoff.next(random), milliseconds(150));
  backoff.reset();
  EXPECT_EQ(backoff.next(random), milliseconds(50));
}

}  // namespace
}  // namespace godwit::peer
