// The codecs give back the fields of cutoffs, versions and stamps.
#include <gtest/gtest.h>

#include "broker/records/commands/command_codec.h"
#include "broker/records/commands/itinerary.h"
#include "broker/records/peers/peer_batch_codec.h"
#include "broker/records/rows/row_codec.h"

namespace godwit::records {
namespace {

class Level4Codec : public testing::Test {
 protected:
  const Cutoff cutoff_{NodeId(2), ShardId(3), Epoch(4), Epoch(5), 6};
  MessageRecord message_{.topic = mqtt::TopicName::from_checked("t"), .retain = true};
  const std::string plain_{shared_record(message_).view()};
};

TEST_F(Level4Codec, gives_back_a_record_with_any_of_its_fields_and_notices_every_cut) {
  const std::vector<Stamp> stamps{{1, 2}, {UINT64_MAX, 4}};
  Bytes named;
  append_stamp(named, stamps[0]);
  append_stamp(named, stamps[1]);
  EXPECT_EQ(stamps_in(named), stamps);
  for (unsigned fields = 1; fields < 8; ++fields) {
    SCOPED_TRACE(fields);
    message_.version = (fields & 1U) != 0 ? UINT64_MAX : 0;
    message_.stamp = (fields & 2U) != 0 ? Stamp{7, 8} : Stamp();
    message_.supersedes = (fields & 4U) != 0 ? ByteView(named) : ByteView();
    Bytes bytes;
    append_record(bytes, message_);
    BigEndianReader reader(bytes);
    const MessageRecord back = take_record(reader).value();
    EXPECT_EQ(back.version, message_.version);
    EXPECT_EQ(back.stamp, message_.stamp);
    EXPECT_EQ(as_text(back.supersedes), as_text(message_.supersedes));
    EXPECT_EQ(back.topic.text(), "t");
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      BigEndianReader cut(ByteView(bytes).first(size));
      EXPECT_FALSE(take_record(cut).has_value()) << size;
    }
  }
}

TEST_F(Level4Codec, refuses_an_unknown_flag_in_the_third_byte) {
  message_.version = 1;
  Bytes bytes;
  append_record(bytes, message_);
  bytes.at(12) |= std::byte{0x20};
  BigEndianReader reader(bytes);
  EXPECT_FALSE(take_record(reader).has_value());
}

TEST_F(Level4Codec, gives_back_the_flags_of_an_itinerary) {
  const Destinations to{.shards = {ShardId(1)}, .is_versioned = true};
  message_.to_retain = true;
  for (const bool extended : {false, true}) {
    const Bytes bytes = itinerary_bytes(to, std::nullopt, extended);
    message_.itinerary = bytes;
    EXPECT_EQ(is_extended(message_), extended);
    EXPECT_TRUE(itinerary_of(message_, 4).value().destinations == to);
  }
}

TEST_F(Level4Codec, gives_back_an_entry) {
  const PublishBatch batch{.first = LaneSequence(1), .messages = plain_, .cutoffs_sum = 15};
  const Destinations to{.retained = ShardId(1), .is_ordered = true, .is_versioned = true};
  Entry entry{.is_level_4 = true, .cutoffs = {cutoff_}, .denials_hide_nothing = true};
  entry.commands.emplace_back(batch);
  entry.commands.emplace_back(PublishSlice{.batch = batch, .last = true});
  entry.commands.emplace_back(
      Open{.client_id = "c", .receive_maximum = 1, .yields_after = Epoch(9)});
  entry.commands.emplace_back(WillFire{.destinations = to});
  entry.commands.emplace_back(AwaitArrival{.with_all_nodes = true});
  EXPECT_TRUE(decode_entry(encode(entry)).value() == entry);
}

TEST_F(Level4Codec, gives_back_rows) {
  const ShardRow counters{.last_version = 7,
                          .superseded = {Superseded{1, {2, 3}, from_milliseconds(4)}},
                          .is_level_4 = true};
  const LaneRow lane_row{.last_extended = LaneSequence(8)};
  const MemberRow member{.window = 1, .queue_messages_max = 9, .queue_bytes_max = UINT64_MAX};
  const SessionRow reading{.live_topics = {LiveTopic{1, QueueSequence(2), 3}}};
  EXPECT_TRUE(decode_shard(encode(counters)).value() == counters);
  EXPECT_TRUE(decode_lane(encode(lane_row)).value() == lane_row);
  EXPECT_TRUE(decode_member(encode(member)).value() == member);
  EXPECT_TRUE(decode_session(encode(reading)).value() == reading);
  EXPECT_EQ(decode_cutoff(encode(cutoff_)).value(), cutoff_);
}

TEST_F(Level4Codec, gives_back_a_peer_batch) {
  PeerBatch batch;
  batch.cutoffs.push_back(cutoff_);
  batch.attach_replies.push_back({.last_extended = LaneSequence(7)});
  batch.lanes.push_back({.cutoffs = {cutoff_}, .last_extended = LaneSequence(8)});
  batch.read_queries.push_back({.reader = ShardId(0)});
  batch.read_queries.emplace_back();
  batch.read_indexes.push_back({.reader = ShardId(2), .version = 9});
  batch.relayed.push_back({.record = plain_, .number = 10});
  const PeerBatch back = decode_peer_batch(encode(std::move(batch)), 4).value();
  EXPECT_EQ(back.cutoffs, Cutoffs{cutoff_});
  EXPECT_EQ(back.attach_replies.at(0).last_extended, LaneSequence(7));
  EXPECT_EQ(back.lanes.at(0).cutoffs, Cutoffs{cutoff_});
  EXPECT_EQ(back.lanes.at(0).last_extended, LaneSequence(8));
  EXPECT_EQ(back.read_queries.at(0).reader, ShardId(0));
  EXPECT_FALSE(back.read_queries.at(1).reader.has_value());
  EXPECT_EQ(back.read_indexes.at(0).reader, ShardId(2));
  EXPECT_EQ(back.read_indexes.at(0).version, 9U);
  EXPECT_EQ(back.relayed.at(0).number, 10U);
}

TEST_F(Level4Codec, refuses_a_cutoff_or_reader_with_an_unknown_shard) {
  std::vector<PeerBatch> batches(4);
  batches[0].cutoffs.push_back(cutoff_);
  batches[1].lanes.push_back({.cutoffs = {cutoff_}});
  batches[2].read_queries.push_back({.reader = ShardId(3)});
  batches[3].read_indexes.push_back({.reader = ShardId(3)});
  for (PeerBatch& batch : batches) {
    const Bytes bytes = encode(std::move(batch));
    EXPECT_TRUE(decode_peer_batch(bytes, 4).has_value());
    EXPECT_FALSE(decode_peer_batch(bytes, 3).has_value());
  }
}

TEST_F(Level4Codec, gives_back_what_is_stored_for_a_lost_shard) {
  Entry entry;
  entry.commands.emplace_back(OutboxDone{ShardId(0), LaneSequence(2), true});
  const OutboxRow parked{.message = plain_, .is_parked = true, .rank = 2};
  const DueWillRow awaited{.places = 1, .receipt_from = ShardId(0)};
  const SessionRow clean{.has_clean_routes = true};
  EXPECT_TRUE(decode_entry(encode(entry)).value() == entry);
  EXPECT_TRUE(decode_outbox(encode(parked)).value() == parked);
  EXPECT_TRUE(decode_due_will(encode(awaited)).value() == awaited);
  EXPECT_TRUE(decode_session(encode(clean)).value() == clean);
  entry.commands.emplace_back(OutboxDone{NodeId(1), LaneSequence(2), true});
  EXPECT_FALSE(decode_entry(encode(entry)).has_value());
}

TEST_F(Level4Codec, gives_back_the_straight_messages_of_a_queue) {
  const SessionRow row{.straight = {from_milliseconds(7), 300, true}};
  EXPECT_TRUE(decode_session(encode(row)).value() == row);
}

TEST_F(Level4Codec, gives_back_the_time_and_the_delayed_messages_of_a_lease) {
  const Lease lease{
      .delayed = {3, 4}, .time = from_milliseconds(5), .waited = std::chrono::milliseconds(6)};
  const Lease back =
      decode_peer_batch(encode(PeerBatch{.leases = {lease}}), 4).value().leases.at(0);
  EXPECT_TRUE(back.delayed == lease.delayed && back.time == lease.time &&
              back.waited == lease.waited);
}

TEST_F(Level4Codec, gives_back_the_bounds_of_a_history) {
  const SessionRow row{
      .history = {from_milliseconds(1), from_milliseconds(2), from_milliseconds(3), 4, 5, 6}};
  EXPECT_TRUE(decode_session(encode(row)).value() == row);
  const HistorySlice slice{.trimmed = row.history.trimmed, .restored = row.history.restored};
  const PeerBatch back = decode_peer_batch(encode(PeerBatch{.answers = {{{}, slice}}}), 4).value();
  const auto& its = std::get<HistorySlice>(back.answers.at(0).answer);
  EXPECT_TRUE(its.trimmed == slice.trimmed && its.restored == slice.restored);
}

TEST_F(Level4Codec, gives_back_the_news_of_an_outage) {
  PeerBatch batch;
  batch.parked.push_back({ShardId(1), ShardId(3), LaneSequence(4)});
  batch.outage_query = {5, {ShardId(0), ShardId(2)}, {ShardId(2)}};
  batch.outage_reports.push_back({ShardId(2), 6, true, true, std::chrono::milliseconds(7), 8, 9});
  const Bytes bytes = encode(std::move(batch));
  PeerBatch back = decode_peer_batch(bytes, 4).value();
  EXPECT_EQ(back.parked.at(0).last, LaneSequence(4));
  EXPECT_EQ(back.outage_query.silent.size(), 2U);
  EXPECT_EQ(back.outage_query.lacking.at(0), ShardId(2));
  const OutageReport report = back.outage_reports.at(0);
  EXPECT_TRUE(report.query == 6 && report.is_down && report.is_excluded);
  EXPECT_TRUE(report.loan.count() == 7 && report.routes == 8 && report.applied == 9);
  EXPECT_TRUE(encode(std::move(back)) == bytes);
  EXPECT_FALSE(decode_peer_batch(bytes, 3).has_value());
}

}  // namespace
}  // namespace godwit::records
