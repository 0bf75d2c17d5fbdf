#include "broker/connector/session/session.h"

#include <gmock/gmock.h>

#include "broker/connector/session/ledger.h"
#include "broker/connector/session/letter.h"
#include "broker/connector/session/pauses.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/codec/encoder.h"

namespace godwit::connector {
namespace {

using mqtt::ReasonCode;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

// The test acts as the front of a resumed session.
class ConnectorSession : public testing::Test, private Clock {
 public:
  ConnectorSession() {
    session.client().watch([this](mqtt::Sender sender, ByteView packet) {
      if (sender == mqtt::Sender::kClient) {
        note(packet);
      }
    });
    session.client().connect(time);
    Bytes properties;
    mqtt::PropertiesWriter(properties).pair(mqtt::kFilterTerm, "$connector/life/abc");
    receive(mqtt::Connack{.session_present = true,
                          .properties = mqtt::PropertiesView::from_checked(properties)});
  }

  void give(std::uint16_t sequence, std::string_view topic = "t",
            std::uint64_t age_milliseconds = 0) {
    Bytes place;
    mqtt::PropertiesWriter(place).pair(
        {}, mqtt::QueuePlace{sequence, 77, age_milliseconds, false, 77}.text());
    receive(mqtt::Publish{.topic = mqtt::TopicName::from_checked(topic),
                          .properties = mqtt::PropertiesView::from_checked(place),
                          .packet_id = mqtt::PacketId(sequence),
                          .qos = mqtt::Qos::kAtLeastOnce});
  }
  void answer(std::uint16_t id, ReasonCode reason = ReasonCode::kSuccess) {
    receive(mqtt::PublishAck{
        .type = mqtt::PacketType::kPuback, .packet_id = mqtt::PacketId(id), .reason_code = reason});
  }
  template <class Packet>
  void receive(const Packet& packet) {
    Bytes bytes;
    mqtt::encode(packet, mqtt::ProtocolVersion::k5_0, bytes);
    EXPECT_EQ(session.client().receive(bytes, time, session), bytes.size());
  }
  // Returns the topic of each PUBLISH, and "ack N" or "nack N" for each PUBACK.
  std::vector<std::string> sent() {
    session.tick();
    return std::exchange(sent_, {});
  }

  Instant time{std::chrono::seconds(1'000)};
  Definition definition{.name = "c", .in_flight_max = 4};
  Tally tally;
  Session session{{definition, true, tally, *this, [] { return std::uint64_t{5}; }}};

 private:
  [[nodiscard]] Instant now() const override { return time; }
  void note(ByteView bytes) {
    const auto packet = mqtt::decode_packet(**mqtt::next_frame(bytes, UINT32_MAX), {}).value();
    if (const auto* publish = std::get_if<mqtt::Publish>(&packet)) {
      sent_.emplace_back(publish->topic.text());
    } else if (const auto* ack = std::get_if<mqtt::PublishAck>(&packet)) {
      sent_.push_back((mqtt::is_error(ack->reason_code) ? "nack " : "ack ") +
                      std::to_string(ack->packet_id.value()));
    }
  }

  std::vector<std::string> sent_;
};

TEST_F(ConnectorSession, ANewAttemptGetsWhatWasNotDeliveredUnderTheSameId) {
  give(1);
  give(2);
  EXPECT_EQ(session.out().next()->id, "abc-77-1");
  session.out().delivered(*session.out().next());
  EXPECT_THAT(sent(), IsEmpty());
  session.attempt_has_ended();
  const Outgoing* again = session.out().next();
  EXPECT_EQ(again->id, "abc-77-1");
  EXPECT_TRUE(again->publish.properties.empty());
  EXPECT_EQ(session.out().next(), nullptr);
  session.out().delivered(*again);
  EXPECT_THAT(sent(), ElementsAre("ack 1", "ack 2"));
}

TEST_F(ConnectorSession, ARejectedMessageStaysUntilItsLetterIsAccepted) {
  give(9);
  session.out().reject(*session.out().next(), "no");
  EXPECT_THAT(sent(), IsEmpty());
  session.letter_queue_exists();
  EXPECT_THAT(sent(), ElementsAre("$dead/rejected/t"));
  answer(1, ReasonCode::kQuotaExceeded);
  EXPECT_THAT(sent(), IsEmpty());
  time = session.next_due();
  EXPECT_THAT(sent(), ElementsAre("$dead/rejected/t"));
  EXPECT_TRUE(session.out().is_rejecting());
  answer(2);
  EXPECT_THAT(sent(), ElementsAre("nack 9"));
}

TEST_F(ConnectorSession, ALetterMakesNoLetter) {
  give(1, "$dead/expired/t");
  session.out().reject(*session.out().next(), "no");
  EXPECT_THAT(sent(), ElementsAre("nack 1"));
}

TEST_F(ConnectorSession, NothingBehindARefusedMessageCountsAsPublished) {
  for (const char* topic : {"a", "b", "c", "d"}) {
    session.publish({.topic = topic});
  }
  EXPECT_FALSE(session.has_room());
  EXPECT_THAT(sent(), ElementsAre("a", "b", "c", "d"));
  answer(1);
  answer(2, ReasonCode::kQuotaExceeded);
  answer(3);
  answer(4, ReasonCode::kQuotaExceeded);
  EXPECT_EQ(session.accepted(), 1);
  time = session.next_due();
  EXPECT_THAT(sent(), ElementsAre("b"));
  answer(5);
  EXPECT_EQ(session.accepted(), 3);
  EXPECT_THAT(sent(), ElementsAre("d"));
}

TEST_F(ConnectorSession, AnAnswerForAnEarlierAttemptConfirmsNothingOfTheNext) {
  session.publish({.topic = "old"});
  session.attempt_has_ended();
  EXPECT_EQ(session.publish({.topic = "new"}), 1);
  sent();
  answer(1);
  EXPECT_EQ(session.accepted(), 0);
  answer(2);
  EXPECT_EQ(session.accepted(), 1);
}

TEST_F(ConnectorSession, ATargetCannotForgeLettersOrUseWildcards) {
  session.letter_queue_exists();
  session.publish({.topic = "$dead/x"});
  session.publish({.topic = "a#"});
  EXPECT_THAT(sent(), ElementsAre("$dead/invalid_topic/%24dead%2fx", "$dead/invalid_topic/a%23"));
}

TEST_F(ConnectorSession, AnAgeThatWasRoundedUpOutdatesNoMessage) {
  definition.clean_session = true;
  session.target_is_up();
  time += std::chrono::microseconds(300);
  give(1, "older", 2);
  give(2, "newer", 1);
  const Outgoing* first = session.out().next();
  ASSERT_NE(first, nullptr);
  EXPECT_EQ(first->publish.topic.text(), "newer");
}

TEST_F(ConnectorSession, TheRateSpacesMessages) {
  definition.messages_per_second_max = 2;
  give(1);
  give(2);
  EXPECT_NE(session.out().next(), nullptr);
  EXPECT_EQ(session.out().next(), nullptr);
  EXPECT_EQ(session.next_due() - time, milliseconds(480));
  time = session.next_due();
  EXPECT_NE(session.out().next(), nullptr);
}

TEST_F(ConnectorSession, Qos0IsBounded) {
  session.target_is_up();
  for (std::size_t count = 0; count < Window::kQos0MessagesMax + 3; ++count) {
    receive(mqtt::Publish{.topic = mqtt::TopicName::from_checked("t")});
  }
  EXPECT_EQ(tally.qos0_dropped.read(), 3);
}

TEST_F(ConnectorSession, ASequenceThatIsNeitherSeenNorALetterIsMissing) {
  give(1);
  give(5);
  Status status;
  draw_balance({.taken = 5, .waiting = 1, .dead_lettered = 1},
               static_cast<std::uint64_t>(tally.skipped.read()), status);
  EXPECT_EQ(status.missing, 2);
  EXPECT_EQ(status.delivered, 1);
}

TEST(ConnectorPauses, GrowUntilAnAttemptWorks) {
  Pauses pauses(milliseconds(800));
  EXPECT_EQ(pauses.after({}, 0), milliseconds(250));
  EXPECT_EQ(pauses.after({}, 0), milliseconds(500));
  EXPECT_EQ(pauses.after({}, 25), milliseconds(600));
  EXPECT_EQ(pauses.after({.has_worked = true}, 0), milliseconds(250));
  EXPECT_EQ(pauses.after({.is_lasting = true}, 0), milliseconds(800));
}

TEST(ConnectorLetter, ATargetsErrorBecomesOneShortLine) {
  EXPECT_EQ(presentable(std::string_view("a\n\0\xFF\xC3\xA4", 6)), "a ??\xC3\xA4");
  EXPECT_EQ(presentable(std::string(499, 'x') + "\xC3\xA4"), std::string(499, 'x') + "?");
}

}  // namespace
}  // namespace godwit::connector
