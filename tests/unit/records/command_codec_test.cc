#include "broker/records/commands/command_codec.h"

#include <gtest/gtest.h>

#include <random>

#include "broker/records/message_record.h"
#include "tests/unit/records/samples.h"

namespace godwit::records {
namespace {

TEST(CommandCodec, gives_back_every_command) {
  const Entry entry{from_milliseconds(1234), some_commands()};
  const auto read = decode_entry(encode(entry));
  ASSERT_TRUE(read);
  EXPECT_EQ(read->time, entry.time);
  ASSERT_EQ(read->commands.size(), entry.commands.size());
  for (std::size_t place = 0; place < entry.commands.size(); ++place) {
    EXPECT_EQ(read->commands[place], entry.commands[place]) << place;
  }
}

TEST(CommandCodec, tells_zero_and_empty_from_what_is_not_set) {
  const Entry entry{from_milliseconds(5),
                    {Attach{NodeId(4), some_lane(), 0},
                     Open{.receive_maximum = 1, .by_certificate = false, .gone_user_name = ""}}};
  EXPECT_EQ(decode_entry(encode(entry)).value(), entry);
}

TEST(CommandCodec, takes_denials_only_in_the_order_in_which_they_are_searched) {
  const Denial first{"a", {SessionNumber(1), SessionNumber(2)}};
  const Denial second{"b", {SessionNumber(1)}};
  const Entry entry{.denials = {first, second}};
  EXPECT_EQ(decode_entry(encode(entry)).value(), entry);
  EXPECT_FALSE(decode_entry(encode(Entry{.denials = {second, first}})));
  EXPECT_FALSE(
      decode_entry(encode(Entry{.denials = {{"a", {SessionNumber(2), SessionNumber(1)}}}})));
}

TEST(CommandCodec, knows_an_entry_that_only_moves_the_time) {
  EXPECT_EQ(decode_entry(encode({.time = from_milliseconds(5)})).value(),
            (Entry{from_milliseconds(5), {}}));
  EXPECT_EQ(decode_entry({}).value(), Entry{});
}

// The bytes are field 2 of the entry (a command) with field 100, which no version writes yet.
TEST(CommandCodec, stops_at_a_command_that_it_does_not_know) {
  const Bytes bytes = {std::byte{0x12}, std::byte{0x03}, std::byte{0xa2}, std::byte{0x06},
                       std::byte{0x00}};
  EXPECT_EQ(decode_entry(bytes).error(), RecordError::kUnknownCommand);
}

TEST(CommandCodec, refuses_what_a_field_cannot_be) {
  const Owned by{SessionNumber(1), Epoch(1)};
  EXPECT_EQ(decode_entry(encode({.commands = {Qos2Release{by, mqtt::kNoPacketId}}})).error(),
            RecordError::kMalformed);
  EXPECT_EQ(decode_entry(encode({.commands = {Open{.client_id = "a"}}})).error(),
            RecordError::kMalformed);  // The Receive Maximum is 0.
  EXPECT_EQ(decode_entry(
                encode({.commands = {Acks{by, {{static_cast<AckKind>(13), mqtt::PacketId(1)}}}}}))
                .error(),
            RecordError::kMalformed);
}

TEST(CommandCodec, survives_whatever_is_cut_or_changed) {
  std::mt19937 random(1);
  for (const auto& [name, bytes] : all_samples()) {
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      static_cast<void>(decode_entry(ByteView(bytes).first(size)).has_value());
    }
    for (int round = 0; round < 200; ++round) {
      Bytes changed = bytes;
      changed[random() % changed.size()] = static_cast<std::byte>(random());
      static_cast<void>(decode_entry(changed).has_value());
    }
  }
}

TEST(CommandCodec, gives_back_a_purge) {
  const Entry entry{from_milliseconds(1),
                    {Purge{{SessionNumber(7), Epoch(3)}, true, QueueSequence(9), 11}, Purge{}}};
  EXPECT_TRUE(decode_entry(encode(entry)).value().commands == entry.commands);
}

TEST(CommandCodec, gives_back_an_entry_of_level_three_and_shows_its_payloads_in_front) {
  const PayloadRef ref{.size = 100'000, .checksum = 7, .number = 9};
  Bytes ref_bytes;
  append_ref(ref_bytes, ref);
  Bytes messages;
  append_record(messages, {.tenant = TenantId(1),
                           .payload = ref_bytes,
                           .publisher = 2,
                           .lifetime = std::chrono::seconds(3)});
  append_record(messages, {.payload = ref_bytes, .is_ref = true});
  const PublishBatch batch{.first = LaneSequence(4), .messages = std::string(as_text(messages))};
  const Acks acks{
      .others = {{{SessionNumber(5), Epoch(6)}, {AckKind::kAskAgain, mqtt::PacketId(65'535)}}}};
  const Entry entry{
      .commands = {acks, Enrolment{NodeId(7), Enrolment::Step::kForget},
                   PublishSlice{
                       batch, SessionNumber(2), {SessionNumber(3), SessionNumber(300)}, true}},
      .lost_sessions_max = 8};
  const Bytes bytes = encode(entry);
  EXPECT_TRUE(decode_entry(bytes).value() == entry);
  EXPECT_TRUE(refs_of_entry(bytes) == PayloadRefs{ref});
}

}  // namespace
}  // namespace godwit::records
