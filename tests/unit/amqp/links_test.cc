// Tests credit, outcomes, durable links and groups.
#include "tests/unit/amqp/fixture.h"

namespace godwit::amqp {
namespace {

using std::chrono::milliseconds;

TEST_F(AmqpTest, OutcomeAndCreditComeOnlyWithThePuback) {
  Peer& peer = connect();
  pn_link_t* link = sender(peer, "a");
  const int credit = pn_link_credit(link);
  peer.hears_broker = false;
  pn_delivery_t* delivery = send(link, data("x"));
  EXPECT_EQ(pn_delivery_remote_state(delivery), 0U);
  EXPECT_EQ(pn_link_credit(link), credit - 1);
  peer.hears_broker = true;
  run();
  EXPECT_EQ(pn_delivery_remote_state(delivery), PN_ACCEPTED);
  EXPECT_EQ(pn_link_credit(link), credit);
  pn_delivery_t* forbidden = send(sender(peer, "secret/a"), data("x"));
  EXPECT_EQ(pn_delivery_remote_state(forbidden), PN_REJECTED);
  EXPECT_EQ(name_of(pn_disposition_condition(pn_delivery_remote(forbidden))),
            "amqp:unauthorized-access");
}

TEST_F(AmqpTest, AMessageAboveTheLimitIsRejectedAndEndsItsLink) {
  settings.codec.maximum_packet_size = 100;
  pn_link_t* link = sender(connect(), "a");
  EXPECT_EQ(pn_delivery_remote_state(send(link, data(std::string(100, 'x')))), PN_REJECTED);
  EXPECT_EQ(error_of(link), "amqp:link:message-size-exceeded");
}

TEST_F(AmqpTest, SendersShareTheWindowAndNeverExceedIt) {
  Peer& peer = connect();
  const std::array links = {sender(peer, "a"), sender(peer, "b")};
  peer.hears_broker = false;
  pn_delivery_t* last = nullptr;
  for (pn_link_t* link : links) {
    while (pn_link_credit(link) > 0) {
      last = send(link, data("x"));
    }
  }
  peer.hears_broker = true;
  run();
  EXPECT_EQ(pn_delivery_remote_state(last), PN_ACCEPTED);
  EXPECT_EQ(pn_link_credit(links[0]), session::SessionLimits().receive_maximum / 2);
  EXPECT_EQ(pn_link_credit(links[1]), pn_link_credit(links[0]));
}

TEST_F(AmqpTest, AttachWaitsForTheSubackAndMessagesForCredit) {
  Peer& peer = connect();
  peer.hears_broker = false;
  pn_link_t* link = receiver(peer, "topic://a/+", 0);
  EXPECT_NE(pn_link_state(link) & PN_REMOTE_UNINIT, 0);
  peer.hears_broker = true;
  publish("a/b.c", "xyz");
  EXPECT_STREQ(pn_terminus_get_address(pn_link_remote_source(link)), "topic://a/+");
  grant(link, 1);
  EXPECT_EQ(take(link).at(0).message.topic, "a/b.c");
  pn_link_drain(link, 10);
  wait(Limits::kDrain);
  EXPECT_EQ(accept_all(link), "yz");
  EXPECT_EQ(pn_link_credit(link), 0);
}

TEST_F(AmqpTest, LargeMessagesPauseTheBrokerAndArriveWhole) {
  Peer& peer = connect();
  pn_link_t* link = receiver(peer, "a", 0);
  const std::string payload(300'000, 'x');
  send(sender(peer, "a"), data(payload));
  send(sender(peer, "a"), data(payload));
  EXPECT_TRUE(peer.paused[MqttId{2}]);
  grant(link, 2);
  EXPECT_TRUE(accept_all(link) == payload + payload);
}

TEST_F(AmqpTest, AReleasedMessageReturnsAfterGrowingPausesUntilItExpires) {
  pn_link_t* link = receiver(connect(), "a", 100);
  send(sender(connect(), "a"),
       described(Descriptor::kHeader, compound("\x40\x40" + uint_of(900))) + data("x"));
  for (unsigned count = 0; count < 7; ++count) {
    const Arrived arrived = take(link).at(0);
    EXPECT_NE(arrived.sections.find(kNothing + uint_of(count)), std::string::npos);
    settle(arrived, std::array<std::uint64_t, 3>{PN_RELEASED, PN_MODIFIED, 0}[count % 3]);
    wait(milliseconds((10 << count) - 1));
    EXPECT_TRUE(take(link).empty());
    wait(milliseconds(1));
  }
  EXPECT_TRUE(take(link).empty());
  EXPECT_EQ(counters[Count::kExpired], 1);
}

TEST_F(AmqpTest, ARejectedMessageMovesOnceOrStays) {
  settings.rejected_topic = "secret/dead";
  pn_link_t* link = receiver(connect(), "#", 10, "d");
  publish("a", "x");
  settle(take(link).at(0), PN_REJECTED);
  EXPECT_EQ(error_of(link), "amqp:unauthorized-access");
  pn_link_close(link);
  settings.rejected_topic = "dead";
  link = receiver(connect(), "#", 10, "d");
  settle(take(link).at(0), PN_REJECTED);
  const Arrived dead = take(link).at(0);
  EXPECT_EQ(dead.message.topic, "dead");
  settle(dead, PN_REJECTED);
  EXPECT_EQ(accept_all(receiver(connect(), "#", 10, "d")), "");
  EXPECT_EQ(error_of(link), "amqp:link:stolen");
}

TEST_F(AmqpTest, DetachKeepsADurableLinkAndCloseEndsIt) {
  const std::string name(400, 'n');
  pn_link_t* link = receiver(connect(), "a", 10, name.c_str());
  publish("a", "xy");
  settle(take(link).at(1), PN_ACCEPTED);
  pn_link_detach(link);
  publish("a", "z");
  link = receiver(connect(), "a", 10, name.c_str());
  EXPECT_EQ(accept_all(link), "xz");
  pn_link_close(link);
  publish("a", "w");
  EXPECT_NE(pn_link_state(link) & PN_REMOTE_CLOSED, 0);
  EXPECT_EQ(accept_all(receiver(connect(), "a", 10, name.c_str())), "");
}

TEST_F(AmqpTest, ANewAddressDropsTheFormerSubscription) {
  pn_link_detach(receiver(connect(), "a/+/#", 10, "d"));
  publish("a/1/2", "x");
  pn_link_t* link = receiver(connect(), "b", 10, "d");
  publish("b", "y");
  EXPECT_EQ(accept_all(link), "y");
  pn_link_detach(link);
  publish("a/1/2", "z");
  EXPECT_EQ(accept_all(receiver(connect(), "a/+/#", 10, "d")), "");
}

TEST_F(AmqpTest, AMemberWithoutCreditHoardsNothing) {
  receiver(connect(), "$share/g/a", 0);
  pn_link_t* busy = receiver(connect(), "$share/g/a", 100);
  for (const std::string_view letters : {"1", "12", "123", "1234"}) {
    publish("a", letters);
    wait(3 * Limits::kNoCredit);
    EXPECT_EQ(accept_all(busy).size(), letters.size());
  }
}

TEST_F(AmqpTest, TheOnlyMemberLosesAndRepeatsNothingWithCreditOfOne) {
  for (const char* name : {static_cast<const char*>(nullptr), "durable"}) {
    pn_link_t* link = receiver(connect(), "$share/g/a", 0, name);
    publish("a", "123456");
    wait(3 * Limits::kNoCredit);
    for (int count = 0; count < 8; ++count) {
      grant(link, 1);
    }
    wait(Limits::kNoCredit);
    std::string payloads = accept_all(link);
    std::ranges::sort(payloads);
    EXPECT_EQ(payloads, "123456");
    pn_link_close(link);
  }
}

TEST_F(AmqpTest, WhatAMemberReleasesOrDiesWithGoesToAnother) {
  Peer& peer = connect();
  pn_link_t* first = receiver(peer, "$share/g/a", 10);
  publish("a", "xy");
  pn_link_t* second = receiver(connect(), "$share/g/a", 10);
  auto held = take(first);
  settle(held.at(1), PN_ACCEPTED);
  settle(held.at(0), PN_RELEASED);
  wait(milliseconds(500));
  EXPECT_EQ(accept_all(second), "x");
  publish("a", "zzzz");
  peer.server.lost(world.now());
  EXPECT_EQ(accept_all(second), "zzzz");
}

TEST_F(AmqpTest, WhatWasReadAheadWaitsForTheVerdictOfNewRules) {
  for (const char* name : {static_cast<const char*>(nullptr), "durable"}) {
    Peer& peer = connect();
    pn_link_t* link = receiver(peer, "a/+", 0, name);
    publish("a/open", "1");
    publish("a/shut", "xy");
    publish("a/open", "2");
    peer.hears_broker = false;
    set_rules("deny everyone subscribe a/shut");
    grant(link, 10);
    EXPECT_EQ(accept_all(link), "");
    peer.hears_broker = true;
    EXPECT_EQ(accept_all(link), "12");
    set_rules("");
    publish("a/shut", "3");
    EXPECT_EQ(accept_all(link), "3");
    pn_link_close(link);
  }
}

TEST_F(AmqpTest, AVerdictLastsOnlyUntilTheNextRules) {
  pn_link_t* link = receiver(connect(), "a/+", 0);
  publish("a/b", "12");
  set_rules("deny everyone subscribe a/other");
  grant(link, 1);
  EXPECT_EQ(accept_all(link), "1");
  set_rules("deny everyone subscribe a/b");
  grant(link, 1);
  EXPECT_EQ(accept_all(link), "");
}

TEST_F(AmqpTest, WhatAMemberMayNoLongerGetGoesToAnother) {
  pn_link_t* first = receiver(connect({.mechanism = "PLAIN"}), "$share/g/a", 1);
  publish("a", "xy");
  EXPECT_EQ(accept_all(first), "x");
  pn_link_t* second = receiver(connect(), "$share/g/a", 10);
  set_rules("deny user ann subscribe a");
  grant(first, 10);
  EXPECT_EQ(accept_all(first), "");
  EXPECT_EQ(accept_all(second), "y");
}

}  // namespace

}  // namespace godwit::amqp
