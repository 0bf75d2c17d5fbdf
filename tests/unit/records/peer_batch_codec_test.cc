#include "broker/records/peers/peer_batch_codec.h"

#include <gtest/gtest.h>

#include <random>
#include <tuple>

#include "broker/mqtt/text/topic.h"
#include "broker/records/message_record.h"
#include "tests/unit/records/samples.h"

namespace godwit::records {
namespace {

constexpr std::uint16_t kShards = 64;

RecordError error_of(PeerBatch peer_batch) {
  const auto read = decode_peer_batch(encode(std::move(peer_batch)), kShards);
  return read ? RecordError() : read.error();
}

// Every field of the sample has a distinct value, so a lost or swapped field is noticed.
TEST(PeerBatchCodec, gives_back_every_peer_batch) {
  const Bytes bytes = encode(some_peer_batch());
  auto read = decode_peer_batch(bytes, kShards);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->answers.size(), some_peer_batch().answers.size());
  EXPECT_EQ(encode(*std::move(read)), bytes);
}

TEST(PeerBatchCodec, writes_each_message_once_for_all_its_receivers) {
  constexpr std::size_t kBytes = 10'000;
  PeerBatch peer_batch;
  for (int receiver = 0; receiver < 20; ++receiver) {
    const std::string payload(kBytes, receiver % 2 == 0 ? 'a' : 'b');
    peer_batch.answers.push_back(
        {{},
         Delivered{.delivery = {.packet_id = mqtt::PacketId(1)},
                   .record = shared_record({.payload = as_bytes(payload)})}});
  }
  const Bytes bytes = encode(peer_batch, true);
  EXPECT_LT(bytes.size(), 3 * kBytes);
  const Bytes for_a_release = encode(peer_batch);
  EXPECT_GT(for_a_release.size(), 20 * kBytes);
  EXPECT_TRUE(encode(decode_peer_batch(bytes, kShards).value()) == for_a_release);
}

TEST(PeerBatchCodec, refuses_a_piece_that_does_not_fit_its_payload) {
  const auto is_read = [](const PayloadRef& ref, std::uint32_t piece, const std::string& bytes) {
    const PeerBatch peer_batch{.note = PayloadNote{PayloadNote::Kind::kPiece, ref, piece, bytes}};
    return decode_peer_batch(encode(peer_batch), kShards).has_value();
  };
  const PayloadRef ref{.size = 5, .piece_bytes = 3};
  EXPECT_TRUE(is_read(ref, 1, "de"));
  EXPECT_FALSE(is_read(ref, 1, "def"));
  EXPECT_FALSE(is_read(ref, 2, ""));
  EXPECT_FALSE(is_read({.size = 5, .piece_bytes = 0}, 0, ""));
  EXPECT_FALSE(is_read({.size = UINT32_MAX, .piece_bytes = 1}, 0, "a"));
}

TEST(PeerBatchCodec, refuses_an_outline_that_is_cut_off_or_has_a_wrong_change) {
  const auto is_read = [](const std::string& changes) {
    return decode_peer_batch(encode({.outline_pieces = {{.changes = changes}}}), kShards)
        .has_value();
  };
  const auto change = [](OutlineChange::Kind kind, const std::string& text) {
    std::string changes;
    append_change(changes, {kind, text});
    return changes;
  };
  for (const std::string& whole : {change(OutlineChange::Kind::kAddRoute, "a/#"),
                                   change(OutlineChange::Kind::kRetain, one_message())}) {
    EXPECT_TRUE(is_read(whole + whole));
    for (std::size_t size = 1; size < whole.size(); ++size) {
      EXPECT_FALSE(is_read(whole.substr(0, size))) << size;
    }
  }
  EXPECT_FALSE(is_read(change(OutlineChange::Kind::kRemoveRoute, "#/a")));
  EXPECT_FALSE(is_read(change(OutlineChange::Kind{3}, "a")));
}

TEST(PeerBatchCodec, gives_back_a_delivery) {
  const auto read = decode_peer_batch(encode(some_peer_batch()), kShards);
  ASSERT_TRUE(read);
  const auto& delivered = std::get<Delivered>(read->answers.back().answer);
  EXPECT_EQ(delivered.shard, ShardId(63));
  EXPECT_EQ(delivered.delivery.owner,
            (Owner{Attachment(12), ConnectionNumber(7), SessionNumber(8), Epoch(9)}));
  EXPECT_EQ(delivered.delivery.sequence, QueueSequence(100));
  EXPECT_EQ(delivered.delivery.packet_id, mqtt::PacketId(5));
  EXPECT_EQ(delivered.delivery.qos, mqtt::Qos::kExactlyOnce);
  EXPECT_TRUE(delivered.delivery.dup);
  EXPECT_TRUE(delivered.delivery.retain);
  EXPECT_EQ(delivered.delivery.identifiers, (std::vector<std::uint32_t>{1, 268'435'455}));
  EXPECT_EQ(delivered.delivery.time, from_milliseconds(1'700'000));
  EXPECT_EQ(delivered.age, std::chrono::milliseconds(40));
  EXPECT_EQ(delivered.record, one_message());
}

TEST(PeerBatchCodec, gives_back_what_nodes_say_of_themselves) {
  const NodeStatus status{.node = NodeId(3),
                          .version = 17,
                          .reached = {NodeId(30), NodeId(31)},
                          .is_leaving = true,
                          .waits_for_disk = true,
                          .lacks_space = true,
                          .clients = 1'000'000,
                          .shards_led = 21,
                          .routes_version = 1ULL << 63U,
                          .routes_digest = UINT64_MAX};
  const std::vector<NodeStatus> statuses{status, {.node = NodeId(4)}};
  const auto read = decode_peer_batch(encode({.from = some_lane(), .statuses = statuses}), kShards);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->statuses, statuses);
}

TEST(PeerBatchCodec, gives_back_what_is_passed_on) {
  Bytes message;
  append_record(message, {.topic = mqtt::TopicName::from_checked("a")});
  const Relayed relayed{NodeId(1), NodeId(2), some_lane(), 3, std::string(as_text(message))};
  auto read = decode_peer_batch(encode({.from = some_lane(), .relayed = {relayed}}), kShards);
  ASSERT_TRUE(read);
  EXPECT_FALSE(read->empty());
  ASSERT_EQ(read->relayed.size(), 1U);
  const Relayed& one = read->relayed[0];
  EXPECT_EQ(std::tuple(one.from, one.to, one.process, one.peer_epoch, one.record),
            std::tuple(NodeId(1), NodeId(2), some_lane(), 3U, std::string(as_text(message))));
  EXPECT_EQ(error_of({.from = some_lane(), .relayed = {{.process = some_lane(), .record = "?"}}}),
            RecordError::kMalformed);
}

TEST(PeerBatchCodec, knows_a_peer_batch_that_says_nothing) {
  const auto read = decode_peer_batch(encode({.from = some_lane(), .number = 3}), kShards);
  ASSERT_TRUE(read);
  EXPECT_TRUE(read->empty());
  EXPECT_EQ(read->from, some_lane());
  EXPECT_EQ(read->number, 3U);
}

TEST(PeerBatchCodec, refuses_a_shard_that_is_not_there) {
  EXPECT_EQ(error_of({.attach_requests = {{ShardId(kShards)}}}), RecordError::kMalformed);
  EXPECT_EQ(error_of({.answers = {{{}, ForNode{ShardId(kShards), {}, one_message()}}}}),
            RecordError::kMalformed);
  // In a log, this command would stop every leader, again and again.
  const Destinations nowhere{.shards = {ShardId(1), ShardId(kShards)}};
  const Command receive =
      Qos2Receive{{SessionNumber(1), Epoch(1)}, mqtt::PacketId(1), one_message(), nowhere};
  EXPECT_EQ(error_of({.requests = {{{}, ShardId(1), {}, receive}}}), RecordError::kMalformed);
}

// Every replica must be able to read the log; otherwise all replicas stop.
TEST(PeerBatchCodec, refuses_messages_that_cannot_be_read) {
  const std::string cut = one_message().substr(0, 9);
  const Owned by{SessionNumber(1), Epoch(1)};
  for (const Command& command :
       {Command(Qos2Receive{by, mqtt::PacketId(1), cut, {}}), Command(WillSet{by, Will{cut, 0}}),
        Command(Open{.receive_maximum = 1, .will = Will{cut, 0}}),
        Command(RetainedBatch{by, "a", cut, true}),
        Command(Qos2Receive{by, mqtt::PacketId(1), one_message() + one_message(), {}})}) {
    EXPECT_EQ(error_of({.requests = {{{}, ShardId(1), {}, command}}}), RecordError::kMalformed)
        << command.index();
  }
  EXPECT_EQ(error_of({.batches = {{ShardId(1), {some_lane(), LaneSequence(1), cut}}}}),
            RecordError::kMalformed);
  EXPECT_EQ(error_of({.answers = {{{}, ForNode{ShardId(1), {}, cut}}}}), RecordError::kMalformed);
}

TEST(PeerBatchCodec, survives_whatever_is_cut_or_changed) {
  std::mt19937 random(1);
  const Bytes bytes = encode(some_peer_batch());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    static_cast<void>(decode_peer_batch(ByteView(bytes).first(size), kShards).has_value());
  }
  for (int round = 0; round < 5'000; ++round) {
    Bytes changed = bytes;
    changed[random() % changed.size()] = static_cast<std::byte>(random());
    static_cast<void>(decode_peer_batch(changed, kShards).has_value());
  }
}

}  // namespace
}  // namespace godwit::records
