// These tests show that the judge finds violations. A correct history is changed in every place,
// one event at a time, and each change has to be found.
#include "tests/checker/judge/judge.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "tests/checker/chronicle.h"

namespace godwit::checker {
namespace {

constexpr Topic kLive{TopicKind::kLive, 1};
constexpr Topic kKept{TopicKind::kKept, 1};
constexpr Event kListener{.qos = 2, .node = 2, .client = 1, .connection = 1, .kept_seconds = 3600};
// The listener on its next connection, where it receives again what it may have missed.
constexpr Event kListenerAgain{.qos = 2,
                               .node = 2,
                               .client = 1,
                               .connection = 2,
                               .duplicate = true,
                               .present = true,
                               .kept_seconds = 3600};

// Returns the indexes of all deliveries.
std::vector<std::size_t> deliveries(Chronicle& chronicle) {
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < chronicle.events().size(); ++i) {
    if (chronicle.events()[i].what == What::kDelivered) {
      places.push_back(i);
    }
  }
  return places;
}

// Returns a history with a publisher and a QoS 2 subscriber since 10 ms.
Chronicle two_clients(Topic filter = kLive) {
  Chronicle chronicle;
  chronicle.connect(0, kPublisher).connect(0, kListener);
  chronicle.subscribe(10, {.qos = 2, .client = 1, .connection = 1, .topic = filter});
  return chronicle;
}

// Returns a history in which a message arrives, and arrives again on the next connection.
Chronicle twice(const Event& first, const Event& again) {
  Chronicle chronicle = two_clients();
  chronicle.publish(20, first).deliver(21, first, kListener).close(30, kListener);
  return std::move(
      chronicle.connect(31, kListenerAgain).deliver(40, again, kListenerAgain).end(100));
}

TEST(Judge, has_nothing_against_a_sound_history) { EXPECT_EQ(Chronicle::sound().told(), ""); }

TEST(Judge, misses_every_message_that_is_dropped) {
  Chronicle sound = Chronicle::sound();
  for (const std::size_t place : deliveries(sound)) {
    Chronicle changed = sound;
    changed.events().erase(changed.events().begin() + static_cast<std::ptrdiff_t>(place));
    EXPECT_EQ(changed.count(Invariant::kNoLoss), 1U) << place;
  }
}

TEST(Judge, notices_every_message_that_is_repeated) {
  Chronicle sound = Chronicle::sound();
  for (const std::size_t place : deliveries(sound)) {
    Chronicle changed = sound;
    const Event again = changed.events()[place];
    changed.events().insert(changed.events().begin() + static_cast<std::ptrdiff_t>(place), again);
    EXPECT_EQ(changed.count(Invariant::kOnce) + changed.count(Invariant::kShared), 1U) << place;
  }
}

TEST(Judge, notices_every_two_messages_that_change_places) {
  Chronicle sound = Chronicle::sound();
  const std::vector<std::size_t> places = deliveries(sound);
  int swaps = 0;
  for (std::size_t i = 0; i < places.size(); ++i) {
    const Event& first = sound.events()[places[i]];
    const auto next = std::find_if(places.begin() + static_cast<std::ptrdiff_t>(i) + 1,
                                   places.end(), [&](std::size_t place) {
                                     const Event& event = sound.events()[place];
                                     return event.topic == first.topic && event.qos == first.qos;
                                   });
    if (first.topic.kind != TopicKind::kLive || next == places.end()) {
      continue;
    }
    Chronicle changed = sound;
    Event& one = changed.events()[places[i]];
    Event& other = changed.events()[*next];
    std::swap(one.sequence, other.sequence);
    std::swap(one.value, other.value);
    EXPECT_GE(changed.count(Invariant::kOrder), 1U) << i;
    ++swaps;
  }
  EXPECT_GT(swaps, 10);
}

TEST(Judge, notices_every_message_that_is_damaged_or_goes_astray) {
  Chronicle sound = Chronicle::sound();
  for (const std::size_t place : deliveries(sound)) {
    Chronicle damaged = sound;
    damaged.events()[place].what = What::kForeign;
    damaged.events()[place].reason = static_cast<std::uint8_t>(Damage::kChecksum);
    EXPECT_EQ(damaged.count(Invariant::kNoPhantom), 1U) << place;

    Chronicle astray = sound;
    astray.events()[place].topic.number = 2;
    EXPECT_GE(astray.count(Invariant::kNoPhantom), 1U) << place;
  }
}

TEST(Judge, tells_a_loss_so_that_it_can_be_looked_up) {
  const Chronicle lost = std::move(two_clients().publish(20, message(1, 1)).end(100));
  EXPECT_EQ(
      lost.told(),
      "I1 lost: message 1 of client 0 to check/live/1 at QoS 1, published at 0.0200 s, "
      "acknowledged at 0.0250 s by node 1, never came to client 1 (check/live/1 at QoS 2 since "
      "0.0110 s); before any fault\n");
}

TEST(Judge, asks_for_nothing_that_was_refused_or_never_answered) {
  Chronicle chronicle = two_clients();
  Event refused = message(1, 1);
  chronicle.publish(20, refused);
  chronicle.events().back().reason = 0x97;
  refused.what = What::kPublishing;
  refused.sequence = 2;
  EXPECT_EQ(chronicle.add(30, refused).end(100).told(), "");
}

TEST(Judge, lets_a_message_come_again_when_the_answer_may_be_lost) {
  Chronicle chronicle = twice(message(1, 1), message(1, 1));
  EXPECT_EQ(chronicle.told(), "");
  for (Event& event : chronicle.events()) {
    event.duplicate = false;
  }
  EXPECT_EQ(chronicle.count(Invariant::kOnce), 1U) << "without DUP";
}

TEST(Judge, lets_no_message_of_qos_2_come_again) {
  EXPECT_EQ(twice(message(1, 2), message(1, 2)).count(Invariant::kOnce), 1U);
}

TEST(Judge, knows_what_a_new_subscriber_has_to_find) {
  Event clean = kListener;
  clean.kept_seconds = 0;
  Event retained = clean;
  retained.retain = true;
  Chronicle chronicle;
  chronicle.connect(0, kPublisher).connect(0, clean);
  chronicle.publish(10, message(1, 1, kKept)).publish(20, message(2, 1, kKept));
  chronicle.subscribe(30, {.qos = 2, .client = 1, .connection = 1, .topic = kKept});
  Chronicle newest = chronicle;
  EXPECT_EQ(newest.deliver(40, message(2, 1, kKept), retained).end(100).told(), "");
  Chronicle older = chronicle;
  EXPECT_EQ(older.deliver(40, message(1, 1, kKept), retained).end(100).count(Invariant::kRetained),
            1U);
  EXPECT_EQ(Chronicle(chronicle).end(100).count(Invariant::kRetained), 1U) << "nothing at all";
  chronicle.publish(9'000, message(3, 1, kKept)).deliver(9'010, message(3, 1, kKept), clean);
  EXPECT_EQ(chronicle.end(10'000).count(Invariant::kRetained), 1U) << "only what came much later";
}

TEST(Judge, lets_an_earlier_read_come_again_after_a_new_subscribe) {
  Event reader = kListener;
  Event back = kListenerAgain;
  reader.retain = back.retain = true;
  Chronicle chronicle;
  chronicle.connect(0, kPublisher).connect(0, reader).publish(10, message(1, 1, kKept));
  chronicle.subscribe(20, {.qos = 2, .client = 1, .connection = 1, .topic = kKept});
  chronicle.deliver(30, message(1, 1, kKept), reader).close(40, reader);
  chronicle.publish(50, message(2, 1, kKept)).connect(60, back);
  chronicle.subscribe(70, {.qos = 2, .client = 1, .connection = 2, .topic = kKept});
  Chronicle stale = chronicle;
  chronicle.deliver(80, message(1, 1, kKept), back);
  back.duplicate = false;
  chronicle.deliver(90, message(2, 1, kKept), back);
  EXPECT_EQ(chronicle.count(Invariant::kRetained), 0U);
  EXPECT_EQ(stale.deliver(80, message(1, 1, kKept), back).count(Invariant::kRetained), 1U);
}

// A message queued for an offline reader may expire, so its resend may arrive after later ones.
TEST(Judge, lets_a_message_come_late_that_had_expired) {
  constexpr Topic kBrief{TopicKind::kBrief, 0};
  for (const Topic topic : {kBrief, kLive}) {
    Chronicle chronicle;
    chronicle.connect(0, kPublisher).connect(0, kListener);
    chronicle.subscribe(5, {.qos = 2, .client = 1, .connection = 1, .topic = topic});
    Event first = message(1, 1, topic);
    first.what = What::kPublishing;
    chronicle.add(10, first).publish(12, message(2, 1, topic));
    first.what = What::kRepeating;
    chronicle.add(14, first).deliver(20, message(2, 1, topic), kListener);
    chronicle.deliver(21, message(1, 1, topic), kListener);
    EXPECT_EQ(chronicle.count(Invariant::kOrder), topic == kBrief ? 0U : 1U);
  }
}

TEST(Judge, lets_a_message_come_late_that_was_published_before_the_suback) {
  Chronicle chronicle;
  chronicle.connect(0, kPublisher).connect(0, kListener);
  Event first = message(1, 1);
  first.what = What::kPublishing;
  chronicle.add(10, first).subscribe(20, {.qos = 2, .client = 1, .connection = 1, .topic = kLive});
  chronicle.publish(22, message(2, 1)).deliver(25, message(2, 1), kListener);
  Chronicle late = chronicle;
  EXPECT_EQ(late.deliver(40, message(1, 1), kListener).count(Invariant::kOrder), 1U);
  first.what = What::kRepeating;
  chronicle.add(30, first).deliver(40, message(1, 1), kListener);
  EXPECT_EQ(chronicle.count(Invariant::kOrder), 0U);
}

TEST(Judge, lets_a_group_take_a_member_for_gone_whose_node_is_silent) {
  constexpr Topic kShared{TopicKind::kShared, 1};
  Event other = kListener;
  other.client = 2;
  other.node = 3;
  Chronicle chronicle;
  chronicle.connect(0, kPublisher).connect(0, kListener).connect(0, other);
  for (const std::uint16_t client : {kListener.client, other.client}) {
    chronicle.subscribe(
        10, {.qos = 1, .client = client, .connection = 1, .topic = kShared, .group = 1});
  }
  chronicle.publish(20, message(1, 1, kShared)).deliver(30, message(1, 1, kShared), kListener);
  Event fault{.what = What::kFault, .reason = static_cast<std::uint8_t>(FaultKind::kPause)};
  for (const std::uint8_t node : {kListener.node, other.node}) {
    fault.node = node;
    Chronicle struck = chronicle;
    struck.add(40, fault).deliver(50, message(1, 1, kShared), other);
    EXPECT_EQ(struck.count(Invariant::kShared), node == kListener.node ? 0U : 1U);
  }
}

TEST(Judge, lets_no_node_acknowledge_alone) {
  Chronicle chronicle = two_clients();
  Event cut{.what = What::kFault, .reason = static_cast<std::uint8_t>(FaultKind::kCut)};
  cut.node = kPublisher.node;
  chronicle.add(1'000, cut).publish(1'500, message(1, 1));  // The cut may begin after its event.
  EXPECT_EQ(chronicle.count(Invariant::kMajority), 0U);
  Event unread = message(2, 1);
  unread.topic.number = 2;
  chronicle.publish(4'000, unread);
  EXPECT_EQ(chronicle.count(Invariant::kMajority), 0U) << "nobody has to get it";
  chronicle.publish(5'000, message(3, 1));
  EXPECT_EQ(chronicle.count(Invariant::kMajority), 1U);
  cut.node = 2;
  EXPECT_EQ(chronicle.add(4'500, cut).count(Invariant::kMajority), 0U) << "that was another one";
}

TEST(Judge, wants_a_group_to_go_on_without_a_member_who_is_stuck) {
  constexpr Topic kShared{TopicKind::kShared, 1};
  Chronicle chronicle;
  chronicle.connect(0, kPublisher).connect(0, kListener);
  chronicle.subscribe(10, {.qos = 2, .client = 1, .connection = 1, .topic = kShared, .group = 1});
  chronicle.publish(20, message(1, 1, kShared)).deliver(9'000, message(1, 1, kShared), kListener);
  Event fault{.what = What::kFault, .reason = static_cast<std::uint8_t>(FaultKind::kClients)};
  chronicle.end(20'000);
  EXPECT_EQ(Chronicle(chronicle).add(30, fault).count(Invariant::kShared), 1U);
  fault.reason = static_cast<std::uint8_t>(FaultKind::kKill);
  EXPECT_EQ(chronicle.add(30, fault).count(Invariant::kShared), 0U);
}

TEST(Judge, knows_when_a_subscription_has_ended) {
  Event asks = message(0, 0);
  asks.client = 1;
  asks.what = What::kUnsubscribing;
  Event ends = asks;
  ends.what = What::kUnsubscribed;
  Chronicle chronicle = two_clients();
  chronicle.add(30, asks).add(35, ends);
  chronicle.publish(25, message(1, 1)).publish(40, message(2, 1));
  EXPECT_EQ(Chronicle(chronicle).end(100).told(), "") << "nothing is owed";
  chronicle.deliver(45, message(1, 1), kListener);
  EXPECT_EQ(Chronicle(chronicle).end(100).told(), "") << "what was under way may come";
  chronicle.deliver(50, message(2, 1), kListener);
  EXPECT_EQ(chronicle.end(100).count(Invariant::kNoPhantom), 1U);
}

TEST(Judge, wants_the_packet_id_again_that_a_message_had) {
  Event first = message(1, 1);
  first.packet_id = 7;
  Event again = first;
  again.packet_id = 8;
  EXPECT_EQ(twice(first, first).told(), "");
  EXPECT_EQ(twice(first, again).count(Invariant::kOnce), 1U);
}

TEST(Judge, wants_an_end_at_which_nothing_is_open) {
  EXPECT_EQ(two_clients().count(Invariant::kAnswers), 1U);
  Chronicle in_vain = two_clients();
  in_vain.end(100).events().back().reason = 1;
  EXPECT_GE(in_vain.count(Invariant::kAnswers), 1U);
}

TEST(Judge, takes_a_fault_that_met_nothing_for_none) {
  Chronicle sound = Chronicle::sound();
  Judge judge;
  for (const Event& event : sound.events()) {
    judge.see(event);
  }
  const std::vector<std::string> found = judge.tally().weaknesses(judge.facts());
  ASSERT_FALSE(found.empty());
  EXPECT_EQ(found[0], "only 0 publishes were in flight at the kill of node 2");
}

}  // namespace
}  // namespace godwit::checker
