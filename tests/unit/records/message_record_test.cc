#include "broker/records/message_record.h"

#include <gtest/gtest.h>

namespace godwit::records {
namespace {

Bytes record(const MessageRecord& message) {
  Bytes bytes;
  append_record(bytes, message);
  return bytes;
}

TEST(MessageRecord, gives_back_all_fields_and_ends_where_it_ends) {
  Bytes bytes = record({.tenant = TenantId(3),
                        .topic = mqtt::TopicName::from_checked("a/b"),
                        .properties = mqtt::PropertiesView::from_checked(as_bytes("\x01\x01")),
                        .payload = as_bytes("payload"),
                        .qos = mqtt::Qos::kExactlyOnce,
                        .retain = true,
                        .publisher = UINT64_MAX,
                        .epoch = Epoch(77),
                        .lifetime = std::chrono::milliseconds(1)});
  append_record(bytes, {.topic = mqtt::TopicName::from_checked("c")});
  BigEndianReader reader(bytes);
  const MessageRecord first = take_record(reader).value();
  EXPECT_EQ(first.tenant, TenantId(3));
  EXPECT_EQ(first.topic.text(), "a/b");
  EXPECT_EQ(as_text(first.properties.raw()), "\x01\x01");
  EXPECT_EQ(as_text(first.payload), "payload");
  EXPECT_EQ(first.qos, mqtt::Qos::kExactlyOnce);
  EXPECT_TRUE(first.retain);
  EXPECT_EQ(first.publisher, UINT64_MAX);
  EXPECT_EQ(first.epoch, Epoch(77));
  EXPECT_EQ(first.lifetime, std::chrono::milliseconds(1));
  const MessageRecord second = take_record(reader).value();
  EXPECT_EQ(second.topic.text(), "c");
  EXPECT_EQ(second.tenant, TenantId(0));
  EXPECT_EQ(second.publisher, 0);
  EXPECT_EQ(second.epoch, Epoch());
  EXPECT_FALSE(second.lifetime);
  EXPECT_EQ(reader.left(), 0);
}

TEST(MessageRecord, can_be_told_to_be_kept) {
  const Bytes bytes = record({.topic = mqtt::TopicName::from_checked("a"), .retain = true});
  const std::string kept = to_retain(std::string(as_text(bytes)));
  BigEndianReader before(bytes);
  BigEndianReader after(as_bytes(kept));
  EXPECT_FALSE(take_record(before).value().to_retain);
  const MessageRecord message = take_record(after).value();
  EXPECT_TRUE(message.to_retain);
  EXPECT_TRUE(message.retain);
  EXPECT_EQ(message.topic.text(), "a");
  EXPECT_EQ(as_text(record(message)), kept);
}

// P-11.
TEST(MessageRecord, can_be_for_a_member_of_a_group) {
  const Target target{"client", "$share/g/a", GroupId(0x0102030405060708), ShardId(300)};
  const Bytes bytes = record({.tenant = TenantId(1),
                              .topic = mqtt::TopicName::from_checked("a"),
                              .payload = as_bytes("x"),
                              .target = target});
  BigEndianReader reader(bytes);
  const MessageRecord message = take_record(reader).value();
  EXPECT_EQ(message.target, target);
  EXPECT_EQ(message.topic.text(), "a");
  EXPECT_EQ(as_text(message.payload), "x");
  EXPECT_EQ(reader.left(), 0);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    BigEndianReader cut(ByteView(bytes).first(size));
    EXPECT_EQ(take_record(cut).error(), RecordError::kTruncated) << size;
  }
}

TEST(MessageRecord, names_groups_beside_its_subscribers_or_alone) {
  const Bytes bytes = record({.topic = mqtt::TopicName::from_checked("a")});
  Bytes ids;
  add_group(ids, GroupId(7));
  add_group(ids, part_of(GroupId(900), mqtt::kPartsMax - 1));
  const std::string named = with_groups(as_text(bytes), GroupList(ids));
  BigEndianReader reader(as_bytes(named));
  const MessageRecord message = take_record(reader).value();
  EXPECT_TRUE(message.groups.contains(GroupId(7)));
  EXPECT_FALSE(message.groups.contains(GroupId(8)));
  EXPECT_TRUE(message.groups.contains(GroupId(900)));
  EXPECT_FALSE(message.groups.contains(GroupId(899)));
  EXPECT_FALSE(message.is_for_groups_only);
  EXPECT_EQ(with_groups(named, GroupList()), as_text(bytes));
  const std::string alone = for_group_only(named, GroupId(8));
  BigEndianReader again(as_bytes(alone));
  const MessageRecord its = take_record(again).value();
  EXPECT_TRUE(its.is_for_groups_only);
  EXPECT_EQ(its.groups.size(), 1);
}

// P-14: lanes carry the remaining lifetime.
TEST(MessageRecord, has_less_of_its_lifetime_when_it_has_waited) {
  using std::chrono::milliseconds;
  const auto after = [](const std::string& record, int age) {
    const std::string older = aged(record, milliseconds(age));
    BigEndianReader reader(as_bytes(older));
    const MessageRecord message = take_record(reader).value();
    return std::tuple(message.lifetime, message.qos, std::string(as_text(message.payload)));
  };
  const std::string lasting(as_text(record({.topic = mqtt::TopicName::from_checked("a")})));
  EXPECT_EQ(aged(lasting, std::chrono::hours(9)), lasting);
  const std::string mortal(as_text(record({.topic = mqtt::TopicName::from_checked("a"),
                                           .payload = as_bytes("x"),
                                           .lifetime = milliseconds(10)})));
  using Left = std::optional<milliseconds>;
  EXPECT_EQ(after(mortal, 4), std::tuple(Left(6), mqtt::Qos::kAtLeastOnce, "x"));
  EXPECT_EQ(after(mortal, 10), std::tuple(Left(0), mqtt::Qos::kAtLeastOnce, "x"));
  EXPECT_EQ(after(mortal, 11), std::tuple(Left(), mqtt::Qos::kAtMostOnce, ""));
}

TEST(MessageRecord, costs_eleven_bytes_beside_topic_properties_and_payload) {
  EXPECT_EQ(record({.topic = mqtt::TopicName::from_checked("abc")}).size(), 11 + 3);
}

TEST(MessageRecord, notices_every_cut) {
  const Bytes bytes = record({.tenant = TenantId(3),
                              .topic = mqtt::TopicName::from_checked("a/b"),
                              .payload = as_bytes("payload"),
                              .publisher = 5,
                              .lifetime = std::chrono::milliseconds(1)});
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    BigEndianReader reader(ByteView(bytes).first(size));
    EXPECT_EQ(take_record(reader).error(), RecordError::kTruncated) << size;
  }
}

TEST(MessageRecord, refuses_flags_that_mean_nothing) {
  Bytes bytes = record({.topic = mqtt::TopicName::from_checked("a")});
  bytes.front() = std::byte{0x03};
  BigEndianReader reader(bytes);
  EXPECT_EQ(take_record(reader).error(), RecordError::kMalformed);
  // Only three bits of the second flag byte have a meaning.
  bytes = record({.topic = mqtt::TopicName::from_checked("a"), .target = Target()});
  bytes.at(11) = std::byte{0x08};
  BigEndianReader more(bytes);
  EXPECT_EQ(take_record(more).error(), RecordError::kMalformed);
}

}  // namespace
}  // namespace godwit::records
