// These tests check what an operator sees of a session, and what a Purge takes away.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/shard/maintenance/directory.h"
#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

using records::Purge;
using testing::ElementsAre;
using testing::IsEmpty;

// The client has the message 1 in flight, and 2 to 4 in its queue.
class PurgeTest : public testing::Test {
 protected:
  PurgeTest() {
    kit_.attach();
    by_ = kit_.open("a", {.expiry_interval_seconds = 1'000, .receive_maximum = 1});
    kit_.apply(records::Subscribe{by_, {{"t", {.qos = mqtt::Qos::kAtLeastOnce}}}});
    kit_.publish({{"t", "1"}, {"t", "2"}, {"t", "3"}, {"t", "4"}});
  }

  records::QueueSequence next_sequence() {
    return kit_.shard().sessions().find(by_.session)->row.next_sequence;
  }
  bool has_session() { return Directory(kit_.shard(), kit_.time()).find("a") != nullptr; }
  std::vector<std::string> payloads() {
    Directory directory(kit_.shard(), kit_.time());
    std::vector<std::string> all;
    for (const session::QueuedFacts& one : directory.find("a")->messages(9, 9)) {
      all.push_back(one.message.value().payload);
    }
    return all;
  }

  ShardKit kit_;
  records::Owned by_;
};

TEST_F(PurgeTest, a_look_reads_the_queue_from_the_store_and_changes_nothing) {
  kit_.flush();
  kit_.restart();
  kit_.publish({{"t", "5"}});
  EXPECT_THAT(payloads(), ElementsAre("1", "2", "3", "4", "5"));
  EXPECT_THAT(kit_.apply(records::Acks{by_, {{records::AckKind::kPuback, mqtt::PacketId(1)}}}),
              ElementsAre("deliver 1 id 2 t:2 q1"));
}

TEST_F(PurgeTest, a_scan_finds_a_queue_by_its_present_length) {
  const auto finds = [&](std::uint64_t length) {
    return Directory(kit_.shard(), kit_.time()).next(0, 1, {.queued_min = length}) == 0;
  };
  EXPECT_TRUE(finds(3));
  kit_.apply(Purge{by_, false, next_sequence(), 1});
  EXPECT_FALSE(finds(3));
  kit_.publish({{"t", "5"}});
  EXPECT_TRUE(finds(3));
  kit_.flush();
  kit_.restart();
  EXPECT_TRUE(finds(3));
}

TEST_F(PurgeTest, drops_in_slices_and_spares_what_is_in_flight_or_came_later) {
  const Purge purge{by_, false, next_sequence(), 2};
  kit_.publish({{"t", "5"}});
  kit_.apply(purge);
  EXPECT_THAT(payloads(), ElementsAre("1", "4", "5"));
  kit_.apply({purge, purge});
  kit_.restart();
  EXPECT_THAT(payloads(), ElementsAre("1", "5"));
}

TEST_F(PurgeTest, ends_only_a_session_whose_client_has_stayed_away) {
  EXPECT_THAT(kit_.apply(Purge{by_, true}), IsEmpty());
  kit_.apply(records::Close{by_});
  const records::Owned later = kit_.open("a", {.expiry_interval_seconds = 1'000});
  kit_.apply({records::Close{later}, Purge{by_, true}});
  EXPECT_TRUE(has_session());
  kit_.apply(Purge{later, true});
  EXPECT_FALSE(has_session());
}

}  // namespace
}  // namespace godwit::shard
