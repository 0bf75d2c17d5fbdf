// Tests logins, deadlines, and input that breaks the protocol or a limit.
#include "tests/unit/amqp/fixture.h"

namespace godwit::amqp {
namespace {

using std::chrono::seconds;

TEST_F(AmqpTest, TheConnackIsTheVerdictOfSasl) {
  std::string user;
  world.authenticate = [&user](const access::Credentials& credentials) {
    user = credentials.user_name.value_or(credentials.certificate_name);
    using Answer = access::AuthenticationVerdict;
    return access::AuthenticationResult{user.empty() ? Answer::kNotAuthorized : Answer::kAccepted,
                                        {TenantId{}, user}};
  };
  const auto outcome = [](Peer& peer) { return pn_sasl_outcome(pn_sasl(peer.driver.transport)); };
  world.hold_authentications = true;
  Peer& plain = connect({.mechanism = "PLAIN"});
  EXPECT_EQ(outcome(plain), PN_SASL_NONE);
  EXPECT_FALSE(plain.server.wants_input());
  world.hold_authentications = false;
  world.answer_authentications();
  run();
  EXPECT_EQ(outcome(plain), PN_SASL_OK);
  EXPECT_EQ(user, "ann");
  EXPECT_GT(pn_link_credit(sender(plain, "a")), 0);
  EXPECT_EQ(outcome(connect({.mechanism = "EXTERNAL", .certificate_name = "ann"})), PN_SASL_OK);
  EXPECT_EQ(outcome(connect({.mechanism = "ANONYMOUS"})), PN_SASL_AUTH);
  EXPECT_EQ(name_of(pn_connection_remote_condition(connect().driver.connection)),
            "amqp:unauthorized-access");
  EXPECT_EQ(counters[Reason::kLoginFailed], 2);
}

TEST_F(AmqpTest, FalseClaimsAndEarlyFramesNeverReachTheBroker) {
  for (const std::string& frame :
       {frame_of(Descriptor::kSaslInit, string_of("EXTERNAL", '\xB3')),
        frame_of(Descriptor::kSaslInit,
                 string_of("PLAIN", '\xB3') + string_of({"b\0a\0p", 5}, '\xB0')),
        frame_of(Descriptor::kSaslInit,
                 string_of("PLAIN", '\xB3') + string_of({"\0\xFF\0p", 4}, '\xB0')),
        frame_of(Descriptor::kOpen, string_of("c")), opening()}) {
    EXPECT_TRUE(connect_raw(std::string(kSaslHeader) + frame).server.is_finished());
    EXPECT_EQ(world.connection_count(), 0U);
  }
}

TEST_F(AmqpTest, SilenceEndsAConnectionAndHeartbeatsKeepIt) {
  Peer& stranger = connect_raw(kSaslHeader);
  Peer& silent = connect();
  Peer& alive =
      connect_raw(std::string(kAmqpHeader) +
                  frame_of(Descriptor::kOpen, string_of("c") + "\x40\x40\x40" + uint_of(10'000)));
  alive.heard.clear();
  wait(seconds(59));
  EXPECT_TRUE(stranger.server.is_finished());
  EXPECT_FALSE(silent.server.is_finished());
  EXPECT_EQ(alive.heard.size(), 11 * kFrameHeadBytes);
  write(alive, word(8) + word(0x0200'0000));
  wait(seconds(2));
  EXPECT_TRUE(silent.server.is_finished());
  EXPECT_FALSE(alive.server.is_finished());
  EXPECT_EQ(counters[Reason::kLoginTimeout], 1);
  EXPECT_EQ(counters[Reason::kIdleTimeout], 1);
}

TEST_F(AmqpTest, TheEndOfTheLoginEndsAllLinks) {
  Peer& peer = connect();
  receiver(peer, "a", 1);
  peer.server.receive_mqtt(MqttId{1}, as_bytes("\xE0\x01\x98"), world.now());
  run();
  EXPECT_EQ(name_of(pn_connection_remote_condition(peer.driver.connection)),
            "amqp:connection:forced");
  EXPECT_TRUE(peer.clients.empty());
  EXPECT_EQ(counters[Count::kLinks], 0);
}

TEST_F(AmqpTest, BadFramesEndTheConnectionWithTheirReason) {
  std::string deep = kNothing;
  std::string flood;
  std::string links;
  for (std::size_t count = 0; count < 600; ++count) {
    deep = count < 20 ? compound(deep) : deep;
    flood += transfer_frame(0, count, data("x"));
    links += attach_frame(count + 2, false, "");
  }
  const std::vector<std::pair<std::string, Reason>> cases = {
      {word(7) + word(0x0200'0000), Reason::kBadFrame},
      {word(Limits::kFrameBytes + 1) + word(0x0200'0000), Reason::kBadFrame},
      {frame_of(Descriptor::kEnd, kNothing + deep), Reason::kBadEncoding},
      {frame_of(Descriptor::kEnd, "\x40\xF0" + word(5) + word(UINT32_MAX) + kNothing),
       Reason::kBadEncoding},
      {attach_frame(2, false, string_of({"a\0b", 3})), Reason::kBadEncoding},
      {frame_of(Descriptor::kTransfer, "\x43\x40\x40\x40\x40\x41"), Reason::kProtocolError},
      {transfer_frame(1, 0, ""), Reason::kProtocolError},
      {attach_frame(0, true, ""), Reason::kProtocolError},
      {begin_frame(), Reason::kProtocolError},
      {begin_frame(256), Reason::kTooManySessions},
      {flood, Reason::kNoCredit},
      {links, Reason::kTooManyLinks}};
  for (const auto& [bytes, reason] : cases) {
    SCOPED_TRACE(peers.size());
    counters = {};
    Peer& peer = connect_raw(opening() + attach_frame(0, false, string_of("a")) +
                             attach_frame(1, true, string_of("b")));
    write(peer, bytes);
    EXPECT_TRUE(peer.server.is_finished());
    EXPECT_GE(counters[reason], 1);
    EXPECT_NE(peer.heard.find(Refusal{reason, ""}.condition()), std::string::npos);
  }
}

TEST_F(AmqpTest, AClientIsHeldToItsOwnChannelMaxAndHandleMax) {
  const std::string start =
      std::string(kAmqpHeader) +
      frame_of(Descriptor::kOpen, string_of("c") + std::string("\x40\x40\x60\0\0", 5)) +
      frame_of(Descriptor::kBegin, "\x40\x43\x52\xFF\x52\xFF\x43") +
      attach_frame(0, false, string_of("a")) + frame_of(Descriptor::kDetach, uint_of(0) + kYes) +
      attach_frame(0, false, string_of("a"));
  for (const std::string& frame : {begin_frame(1), attach_frame(1, false, string_of("a"))}) {
    Peer& peer = connect_raw(start);
    EXPECT_FALSE(peer.server.is_finished());
    write(peer, frame);
    EXPECT_NE(peer.heard.find("the client's own"), std::string::npos);
  }
  EXPECT_EQ(counters[Reason::kTooManySessions], 1);
  EXPECT_EQ(counters[Reason::kTooManyLinks], 1);
}

TEST_F(AmqpTest, WideDispositionsAreDroppedOrBounded) {
  Peer& peer = connect_raw(opening());
  for (std::size_t link = 0; link < 16; ++link) {
    write(peer, attach_frame(link, true, string_of("a")));
  }
  const auto survives = [&](const std::string& settled) {
    for (int count = 0; count < 100; ++count) {
      write(peer, frame_of(Descriptor::kDisposition,
                           (kYes + uint_of(0) + uint_of(1U << 30U)).append(settled)));
    }
    return !peer.server.is_finished();
  };
  EXPECT_TRUE(survives(kNo));
  EXPECT_TRUE(survives(kYes));
  wait(seconds(1));
  EXPECT_TRUE(survives(kYes));
  EXPECT_FALSE(survives(kYes));
  EXPECT_EQ(counters[Reason::kQuotaExceeded], 1);
}

TEST_F(AmqpTest, MessagesThatNeverEndAreBoundedAloneAndTogether) {
  settings.codec.maximum_packet_size = 1'000;
  Peer& peer = connect_raw(opening());
  for (std::size_t link = 0; link < 3; ++link) {
    EXPECT_EQ(counters[Reason::kTooLarge], 0);
    write(peer, attach_frame(link, false, string_of("a")));
    write(peer, transfer_frame(link, link, std::string(900, 'x'), kNo + kYes));
  }
  EXPECT_EQ(counters[Reason::kTooLarge], 1);
  write(peer, transfer_frame(0, 0, std::string(101, 'x'), kNo + kYes));
  EXPECT_EQ(counters[Reason::kTooLarge], 2);
  EXPECT_FALSE(peer.server.is_finished());
}

TEST_F(AmqpTest, WhatIsNotSupportedOrAllowedIsALinkError) {
  Peer& peer = connect();
  pn_link_t* transaction = pn_sender(peer.session, "t");
  pn_terminus_set_type(pn_link_target(transaction), PN_COORDINATOR);
  EXPECT_EQ(error_of(open(transaction)), "amqp:not-implemented");
  pn_link_t* dynamic = pn_receiver(peer.session, "d");
  pn_terminus_set_dynamic(pn_link_source(dynamic), true);
  EXPECT_EQ(error_of(open(dynamic)), "amqp:not-implemented");
  connect_raw(opening() + attach_frame(0, true,
                                       string_of("a") + std::string(6, '\x40') +
                                           compound(string_of("selector") + kYes, '\xD1')));
  EXPECT_EQ(counters[Reason::kNotSupported], 3);
  EXPECT_EQ(error_of(sender(peer, "a/+")), "amqp:invalid-field");
  pn_link_t* forbidden = receiver(peer, "secret/#", 1);
  EXPECT_EQ(error_of(forbidden), "amqp:unauthorized-access");
  EXPECT_EQ(pn_terminus_get_type(pn_link_remote_source(forbidden)), PN_UNSPECIFIED);
  EXPECT_EQ(error_of(sender(peer, "a")), "");
}

TEST_F(AmqpTest, AClosedSessionWindowHoldsMessagesUntilItOpens) {
  Peer& peer =
      connect_raw(opening() + attach_frame(0, true, string_of("a")) + flow_frame(0, UINT32_MAX, 0));
  publish("a", "xyz");
  EXPECT_EQ(counters[Count::kSent], 1);
  write(peer, flow_frame(0, UINT32_MAX, 10));
  EXPECT_TRUE(peer.heard.ends_with('z'));
}

TEST_F(AmqpTest, SettledMessagesBeforeTheEndOfTheSocketArePublished) {
  pn_link_t* link = receiver(connect(), "a", 5);
  Peer& peer = connect_raw(opening() + attach_frame(0, false, string_of("a")));
  for (const char byte : transfer_frame(0, 0, data("x"), kYes)) {
    peer.server.receive(as_bytes({&byte, 1}), world.now());
  }
  peer.server.lost(world.now());
  EXPECT_TRUE(peer.server.is_finished());
  EXPECT_TRUE(pn_delivery_settled(take(link).at(0).delivery));
}

}  // namespace

}  // namespace godwit::amqp
