#include "broker/records/commands/itinerary.h"

#include <gtest/gtest.h>

#include "broker/records/peers/peer_batch_codec.h"

namespace godwit::records {
namespace {

class ItineraryTest : public testing::Test {
 protected:
  static constexpr std::uint16_t kShardCount = 4;

  static bool is_accepted(Command command) {
    PeerBatch batch;
    batch.requests.push_back({.command = std::move(command)});
    return decode_peer_batch(encode(std::move(batch)), kShardCount).has_value();
  }
  static bool fits_a_lane(std::string_view messages) {
    PeerBatch batch;
    batch.batches.push_back({{}, {.first = LaneSequence(1), .messages = std::string(messages)}});
    return decode_peer_batch(encode(std::move(batch)), kShardCount).has_value();
  }

  std::string plain_{
      shared_record({.topic = mqtt::TopicName::from_checked("t"), .retain = true}).view()};
  Destinations to_{{ShardId(1), ShardId(3)}, {NodeId(7)}, {}, "12345678"};
  Origin origin_{ShardId(2), SessionNumber(5), mqtt::PacketId(6), WillNumber(8)};
};

TEST_F(ItineraryTest, comes_back_whole_and_no_part_of_it_does) {
  const SharedText bytes = with_itinerary(plain_, to_, origin_);
  BigEndianReader reader(as_bytes(bytes.view()));
  MessageRecord message = take_record(reader).value();
  EXPECT_TRUE(itinerary_of(message, kShardCount).value().destinations == to_);
  EXPECT_TRUE(itinerary_of(message, kShardCount).value().origin == origin_);
  EXPECT_EQ(without_itinerary(message), plain_);
  while (!message.itinerary.empty()) {
    message.itinerary = message.itinerary.first(message.itinerary.size() - 1);
    EXPECT_FALSE(itinerary_of(message, kShardCount).has_value());
  }
}

TEST_F(ItineraryTest, of_a_peer_is_in_a_lane_and_names_shards_that_exist) {
  EXPECT_TRUE(fits_a_lane(with_itinerary(plain_, to_)));
  EXPECT_TRUE(fits_a_lane(receipt_for(origin_)));
  EXPECT_FALSE(fits_a_lane(with_itinerary(plain_, {.shards = {ShardId(kShardCount)}})));
  EXPECT_FALSE(fits_a_lane(receipt_for({.shard = ShardId(kShardCount)})));
  EXPECT_TRUE(is_accepted(WillSet{.will = Will{plain_}}));
  EXPECT_FALSE(is_accepted(WillSet{.will = Will{receipt_for(origin_)}}));
  EXPECT_TRUE(is_accepted(AwaitArrival{to_}));
  EXPECT_FALSE(is_accepted(AwaitArrival{{.shards = {ShardId(kShardCount)}}}));
  EXPECT_FALSE(is_accepted(WillFire{.destinations = {.is_ordered = true}}));
}

}  // namespace
}  // namespace godwit::records
