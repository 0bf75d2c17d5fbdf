#include "broker/shard_server/peers/peer_sessions.h"

#include <gtest/gtest.h>
#include <utility>

#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

constexpr NodeId kHere{1};
constexpr NodeId kThere{2};

class PeerSessionsTest : public testing::Test {
 protected:
  PeerSessionsTest() {
    here_.add(kThere);
    there_.add(kHere);
    exchange();
  }

  std::vector<BatchTo> take(PeerSessions& writer) {
    std::vector<BatchTo> peer_batches;
    writer.take(now_ += PeerSessions::kRetryInterval, peer_batches);
    return peer_batches;
  }
  // Returns a peer batch from this node with one read query in it.
  records::PeerBatch written(std::uint64_t question) {
    here_.to(kThere).read_queries.push_back({ShardId(0), question});
    std::vector<BatchTo> peer_batches = take(here_);
    EXPECT_EQ(peer_batches.size(), 1U);
    return std::move(peer_batches.at(0).peer_batch);
  }
  // Exchanges peer batches until each node has read the other's.
  void exchange() {
    for (int round = 0; round < 4; ++round) {
      for (const BatchTo& one : take(here_)) {
        static_cast<void>(there_.hear(kHere, one.peer_batch, now_));
      }
      for (const BatchTo& one : take(there_)) {
        static_cast<void>(here_.hear(kThere, one.peer_batch, now_));
      }
    }
    ASSERT_TRUE(here_.is_open(kThere));
    ASSERT_TRUE(there_.is_open(kHere));
  }

  Instant now_{};
  PeerSessions here_{process(1)};
  PeerSessions there_{process(2)};
};

TEST_F(PeerSessionsTest, peer_batches_are_read_in_order_and_once) {
  const records::PeerBatch first = written(1);
  const records::PeerBatch second = written(2);
  EXPECT_TRUE(there_.hear(kHere, first, now_).in_order);
  EXPECT_FALSE(there_.hear(kHere, first, now_).in_order);
  EXPECT_TRUE(there_.hear(kHere, second, now_).in_order);
}

// The content of a lost peer batch is resent in the next peer session. Until then, the later peer
// batches must not be read.
TEST_F(PeerSessionsTest, behind_a_lost_peer_batch_nothing_is_read_until_all_begins_anew) {
  written(1);
  EXPECT_FALSE(there_.hear(kHere, written(2), now_).in_order);
  EXPECT_FALSE(there_.hear(kHere, written(3), now_).in_order);
  exchange();
  EXPECT_TRUE(there_.hear(kHere, written(4), now_).in_order);
}

TEST_F(PeerSessionsTest, another_process_of_the_node_begins_anew) {
  PeerSessions next(process(3));
  next.add(kThere);
  const std::vector<BatchTo> peer_batches = take(next);
  ASSERT_EQ(peer_batches.size(), 1U);
  EXPECT_TRUE(there_.hear(kHere, peer_batches[0].peer_batch, now_).in_order);
  EXPECT_FALSE(there_.is_open(kHere));
  EXPECT_FALSE(there_.hear(kHere, written(1), now_).in_order);
}

// The end of a stream and the last answers of a shard come after the removal. Neither may make the
// node a partner again.
TEST_F(PeerSessionsTest, a_partner_that_was_removed_does_not_come_back) {
  there_.to(kHere).read_queries.push_back({ShardId(0), 1});
  const std::vector<BatchTo> late = take(there_);
  here_.remove(kThere);
  here_.lost(kThere);
  here_.to(kThere).read_queries.push_back({ShardId(0), 1});
  EXPECT_FALSE(here_.hear(kThere, late.at(0).peer_batch, now_).in_order);
  EXPECT_TRUE(here_.partners().empty());
  EXPECT_TRUE(take(here_).empty());
}

// P-20: a message that another node relays is older than a later direct peer batch.
TEST_F(PeerSessionsTest, what_is_relayed_does_not_come_behind_what_is_newer) {
  const records::PeerBatch old = written(1);
  here_.lost(kThere);
  const records::Relayed relayed{kHere, kThere, process(1), here_.peer_epoch_with(kThere), {}};
  EXPECT_TRUE(there_.hear(relayed));
  EXPECT_FALSE(there_.hear(kHere, old, now_).in_order);
  EXPECT_TRUE(there_.hear(relayed));
  exchange();
  EXPECT_TRUE(there_.hear(relayed));  // No direct peer batch has arrived yet.
  EXPECT_TRUE(there_.hear(kHere, written(2), now_).in_order);
  EXPECT_FALSE(there_.hear(relayed));
}

TEST_F(PeerSessionsTest, a_late_repeat_of_its_first_batch_does_not_revive_a_peer_session) {
  here_.lost(kThere);
  const records::PeerBatch first = take(here_).at(0).peer_batch;
  exchange();
  const records::PeerBatch old = written(1);
  here_.lost(kThere);
  ASSERT_TRUE(there_.hear({kHere, kThere, process(1), here_.peer_epoch_with(kThere), {}}));
  EXPECT_FALSE(there_.hear(kHere, first, now_).in_order);
  EXPECT_FALSE(there_.hear(kHere, old, now_).in_order);
  exchange();
  EXPECT_TRUE(there_.hear(kHere, written(2), now_).in_order);
}

TEST_F(PeerSessionsTest, a_gap_does_not_make_an_old_relayed_message_seem_new) {
  PeerSessions next(process(3));
  next.add(kThere);
  const records::Relayed old{kHere, kThere, process(3), next.peer_epoch_with(kThere), {}};
  records::PeerBatch peer_batch = take(next).at(0).peer_batch;
  ASSERT_TRUE(there_.hear(kHere, peer_batch, now_).in_order);
  peer_batch.number = 2;
  ASSERT_TRUE(there_.hear(kHere, peer_batch, now_).in_order);
  peer_batch.number = 4;
  ASSERT_FALSE(there_.hear(kHere, peer_batch, now_).in_order);
  EXPECT_FALSE(there_.hear(old));
}

// A stream between two nodes has a limited buffer, so data written all at once would never arrive.
TEST_F(PeerSessionsTest, much_goes_out_bit_by_bit) {
  constexpr std::size_t kSize = std::size_t{1} << 20U;
  constexpr std::uint64_t kCount = 40;
  for (std::uint64_t number = 1; number <= kCount; ++number) {
    here_.to(kThere).batches.push_back(
        {ShardId(0), {{}, records::LaneSequence(number), std::string(kSize, 'x')}});
  }
  std::uint64_t read = 0;
  for (int round = 0; round < 20 && read < kCount; ++round) {
    const std::vector<BatchTo> peer_batches = take(here_);
    EXPECT_LE(peer_batches.size(), 2U);
    for (const BatchTo& one : peer_batches) {
      EXPECT_LE(one.peer_batch.batches.size(), 4U);
      ASSERT_TRUE(there_.hear(kHere, one.peer_batch, now_).in_order);
      for (const records::LaneBatch& batch : one.peer_batch.batches) {
        EXPECT_EQ(batch.batch.first.value(), ++read);
      }
    }
    for (const BatchTo& one : take(there_)) {
      static_cast<void>(here_.hear(kThere, one.peer_batch, now_));
    }
  }
  EXPECT_EQ(read, kCount);
}

TEST_F(PeerSessionsTest, leases_go_ahead_of_what_waits_for_room) {
  for (std::uint64_t number = 1; number <= 20; ++number) {
    here_.to(kThere).batches.push_back(
        {ShardId(0), {{}, records::LaneSequence(number), std::string(std::size_t{1} << 20U, 'x')}});
  }
  for (const BatchTo& one : take(here_)) {
    ASSERT_TRUE(there_.hear(kHere, one.peer_batch, now_).in_order);
  }
  here_.to(kThere).lease_request = 7;
  here_.to(kThere).leases.push_back({ShardId(0), 3, 0, records::Attachment(52)});
  const std::vector<BatchTo> peer_batches = take(here_);
  ASSERT_EQ(peer_batches.size(), 1U);
  EXPECT_EQ(peer_batches[0].peer_batch.lease_request, 7U);
  EXPECT_EQ(peer_batches[0].peer_batch.leases.size(), 1U);
  EXPECT_TRUE(peer_batches[0].peer_batch.batches.empty());
  EXPECT_TRUE(there_.hear(kHere, peer_batches[0].peer_batch, now_).in_order);

  // A dismissed owner must first read the messages that were sent before the dismissal.
  here_.to(kThere).leases.push_back({ShardId(0), 4, 0, records::Attachment()});
  EXPECT_TRUE(take(here_).empty());
}

TEST_F(PeerSessionsTest, a_relayed_message_is_dropped_behind_a_higher_number_of_its_process) {
  const auto hears = [&](std::uint8_t life, const PeerSessions& writer, std::uint64_t number) {
    return there_.hear(records::Relayed{
        kHere, kThere, process(life), writer.peer_epoch_with(kThere), {}, {}, number});
  };
  here_.lost(kThere);
  EXPECT_TRUE(hears(1, here_, 2));
  EXPECT_TRUE(hears(1, here_, 0));  // An earlier version gives no numbers.
  EXPECT_FALSE(hears(1, here_, 1));
  EXPECT_FALSE(hears(1, here_, 2));
  EXPECT_TRUE(hears(1, here_, 4));

  PeerSessions next(process(3));
  next.add(kThere);
  ASSERT_TRUE(there_.hear(kHere, take(next).at(0).peer_batch, now_).in_order);
  EXPECT_TRUE(hears(3, next, 1));
}

TEST_F(PeerSessionsTest, the_next_peer_batch_takes_a_new_cutoff_along) {
  const records::Cutoff cutoff{NodeId(3), ShardId(0), records::Epoch(5)};
  here_.cutoffs().raise(cutoff);
  EXPECT_EQ(written(1).cutoffs, records::Cutoffs{cutoff});
  EXPECT_TRUE(written(2).cutoffs.empty());
}

}  // namespace
}  // namespace godwit::shard_server
