// Tests the rules for a client that was offline: its session, its will, and single ownership.
#include <gtest/gtest.h>

#include <utility>

#include "tests/checker/chronicle.h"

namespace godwit::checker {
namespace {

constexpr Event kClient{.node = 1, .client = 0, .connection = 1, .kept_seconds = 3600};
constexpr Event kWitness{.qos = 2, .node = 2, .client = 1, .connection = 1, .kept_seconds = 3600};

Event next_of(Event client, bool has_session) {
  ++client.connection;
  client.node = 3;
  client.present = has_session;
  return client;
}

Chronicle with_fault(std::uint64_t ms, Chronicle chronicle) {
  return std::move(chronicle.add(ms, {.what = What::kFault}).add(ms + 1, {.what = What::kHealed}));
}

// The client is offline for `away_ms` from 100 ms on, and is then told whether it has a session.
Chronicle away(std::uint16_t kept_seconds, std::uint64_t away_ms, bool has_session) {
  Event client = kClient;
  client.kept_seconds = kept_seconds;
  Chronicle chronicle;
  chronicle.connect(0, client).close(100, client);
  chronicle.connect(100 + away_ms, next_of(client, has_session));
  return std::move(chronicle.end(100'000));
}

TEST(Away, keeps_a_session_for_as_long_as_it_was_asked_for) {
  EXPECT_EQ(away(10, 9'000, true).told(), "");
  EXPECT_EQ(away(10, 9'000, false).count(Invariant::kSession), 1U) << "lost too early";
  EXPECT_EQ(away(10, 13'000, false).told(), "");
  EXPECT_EQ(away(10, 13'000, true).count(Invariant::kSession), 1U) << "alive too late";
  EXPECT_EQ(away(10, 11'000, true).told(), "") << "a moment is allowed";
  EXPECT_EQ(away(0, 1, true).count(Invariant::kSession), 1U) << "was not to be kept";
}

TEST(Away, counts_the_interval_from_a_disconnect) {
  Event goodbye = kClient;
  goodbye.what = What::kGoodbye;
  EXPECT_EQ(away(10, 9'960, false).count(Invariant::kSession), 1U);
  EXPECT_EQ(away(10, 9'960, false).add(20, goodbye).told(), "");
  EXPECT_EQ(away(10, 9'000, false).add(20, goodbye).count(Invariant::kSession), 1U);
}

TEST(Away, forgives_a_short_interval_in_a_fault_but_no_lost_session) {
  EXPECT_EQ(with_fault(5'000, away(10, 9'000, false)).told(), "");
  EXPECT_EQ(with_fault(5'000, away(10, 13'000, true)).told(), "");
  EXPECT_EQ(with_fault(5'000, away(3600, 9'000, false)).count(Invariant::kSession), 1U);
}

TEST(Away, allows_a_client_one_connection) {
  const Event later = next_of(kWitness, true);
  const Event message{
      .qos = 1, .node = 1, .sequence = 1, .value = 1, .topic = {TopicKind::kLive, 1}};
  Event former = kWitness;
  former.former = true;
  Chronicle chronicle;
  chronicle.connect(0, kClient).connect(0, kWitness);
  chronicle.subscribe(10, {.qos = 2, .client = 1, .connection = 1, .topic = message.topic});
  chronicle.connect(30, later).publish(40, message).deliver(42, message, later);
  EXPECT_EQ(Chronicle(chronicle).end(100).count(Invariant::kOneOwner), 1U) << "both stay open";
  chronicle.close(50, kWitness);
  EXPECT_EQ(Chronicle(chronicle).end(100).told(), "");
  chronicle.deliver(43, message, former);
  EXPECT_EQ(chronicle.end(100).count(Invariant::kOneOwner), 1U) << "both get it";
}

struct Death {
  bool says_goodbye = false;
  bool leaves_will = false;  // Its DISCONNECT asks for the will.
  std::uint8_t delay_seconds = 0;
  std::uint64_t away_ms = 1;
};

// Returns the history of a client that goes offline and whose will is published `times` times.
Chronicle with_will(const Death& death, int times) {
  Event client = kClient;
  client.will = true;
  client.will_delay_seconds = death.delay_seconds;
  client.by_peer = death.says_goodbye;
  const Event will{.qos = 2, .publisher = 0, .sequence = 1, .topic = {TopicKind::kWill, 0}};
  Chronicle chronicle;
  chronicle.connect(0, kWitness);
  chronicle.subscribe(
      10, {.qos = 2, .client = 1, .connection = 1, .topic = {TopicKind::kWill, kEveryNumber}});
  chronicle.connect(20, client).close(50, client);
  chronicle.connect(50 + death.away_ms, next_of(client, true));
  if (death.says_goodbye) {
    client.what = What::kGoodbye;
    client.will = death.leaves_will;
    chronicle.add(40, client);
  }
  for (int i = 0; i < times; ++i) {
    chronicle.deliver(20'000, will, kWitness);
  }
  return std::move(chronicle.end(100'000));
}

TEST(Away, has_its_will_published_once_if_it_died_and_never_if_it_left) {
  for (const int times : {0, 1, 2}) {
    EXPECT_EQ(with_will({}, times).count(Invariant::kWill), times == 1 ? 0U : 1U) << times;
    EXPECT_EQ(with_will({.says_goodbye = true}, times).count(Invariant::kWill),
              static_cast<std::size_t>(times));
  }
  EXPECT_EQ(with_fault(45, with_will({.says_goodbye = true}, 1)).told(), "") << "may be unheard";
}

TEST(Away, has_its_will_published_if_its_goodbye_says_so) {
  const Death death{.says_goodbye = true, .leaves_will = true};
  EXPECT_EQ(with_will(death, 1).told(), "");
  EXPECT_EQ(with_will(death, 0).count(Invariant::kWill), 1U);
}

TEST(Away, takes_its_will_back_by_coming_in_time) {
  const Death in_time{.delay_seconds = 5, .away_ms = 4'000};
  const Death too_late{.delay_seconds = 5, .away_ms = 9'000};
  EXPECT_EQ(with_will(in_time, 0).told(), "");
  EXPECT_EQ(with_will(in_time, 1).count(Invariant::kWill), 1U);
  EXPECT_EQ(with_will(too_late, 1).told(), "");
  EXPECT_EQ(with_will(too_late, 0).count(Invariant::kWill), 1U);
}

}  // namespace
}  // namespace godwit::checker
