// Tests what a receiver keeps when a login or an attach is refused, or its client holds it up.
#include "tests/unit/amqp/fixture.h"

namespace godwit::amqp {
namespace {

class AmqpSetbackTest : public AmqpTest {
 public:
  void refuse_logins_for(Duration duration) {
    const auto usual = world.authenticate;
    world.authenticate = [](const access::Credentials&) -> access::AuthenticationResult {
      return {access::AuthenticationVerdict::kNotAuthorized, {TenantId{}, ""}};
    };
    wait(duration);
    world.authenticate = usual;
  }

  void expect_backlog(pn_link_t* link, std::size_t count) {
    grant(link, 10);
    wait(2 * Limits::kRetryLast);
    EXPECT_EQ(error_of(link), "");
    EXPECT_EQ(accept_all(link).size(), count);
  }
};

TEST_F(AmqpSetbackTest, TheOnlyMemberKeepsItsBacklogIfItsSecondLoginIsRefused) {
  pn_link_t* link = receiver(connect(), "$share/g/a", 0);
  publish("a", "xyz");
  refuse_logins_for(3 * Limits::kNoCredit);
  EXPECT_EQ(counters[Reason::kNotAuthorized], 1);
  expect_backlog(link, 3);
}

TEST_F(AmqpSetbackTest, AMemberThatIsAwayTriesAgainWhileItsSessionLasts) {
  pn_link_t* link = receiver(connect(), "$share/g/a", 0);
  publish("a", "xyz");
  wait(Limits::kNoCredit + 2 * Limits::kDetourStep);
  refuse_logins_for(5 * Limits::kNoCredit);
  expect_backlog(link, 3);
}

TEST_F(AmqpSetbackTest, AMemberThatCannotReturnEnds) {
  pn_link_t* link = receiver(connect(), "$share/g/a", 0);
  publish("a", "x");
  wait(Limits::kNoCredit + 2 * Limits::kDetourStep);
  refuse_logins_for(std::chrono::seconds(Limits::kDetourExpirySeconds + 2));
  EXPECT_EQ(error_of(link), "amqp:unauthorized-access");
}

TEST_F(AmqpSetbackTest, ARefusedAddressLeavesTheFormerSubscription) {
  pn_link_detach(receiver(connect(), "a/#", 10, "d"));
  publish("a/1", "xy");
  EXPECT_EQ(error_of(receiver(connect(), "secret/#", 10, "d")), "amqp:unauthorized-access");
  publish("a/1", "z");
  EXPECT_EQ(accept_all(receiver(connect(), "a/#", 10, "d")), "xyz");
  EXPECT_EQ(counters[Reason::kBadAddress], 0);
}

TEST_F(AmqpSetbackTest, TheMessagesOfAFormerAddressAreCounted) {
  pn_link_detach(receiver(connect(), "a/#", 10, "d"));
  publish("a/1", std::string(300, 'x'));
  EXPECT_EQ(accept_all(receiver(connect(), "b", 10, "d")), "");
  EXPECT_EQ(counters[Reason::kBadAddress], 300);
}

TEST_F(AmqpSetbackTest, AnUnsettledMessageHoldsUpNoOthers) {
  pn_link_t* link = receiver(connect(), "a", 1'000, "d");
  publish("a", "p");
  EXPECT_EQ(take(link).size(), 1U);
  publish("a", std::string(300, 'x'));
  EXPECT_EQ(accept_all(link).size(), 300U);
  EXPECT_EQ(accept_all(receiver(connect(), "a", 10, "d")), "p");
}

TEST_F(AmqpSetbackTest, TheBytesOfTheBrokerShareOneRound) {
  Peer& peer = connect();
  pn_link_t* link = receiver(peer, "a", 10);
  peer.hears_broker = false;
  publish("a", "xy");
  peer.hears_broker = true;
  EXPECT_TRUE(peer.move_mqtt());
  EXPECT_EQ(counters[Count::kSent], 0);
  EXPECT_EQ(accept_all(link), "xy");
}

TEST_F(AmqpSetbackTest, ALargeMessageWaitsInTheLinkForTheSessionWindow) {
  Peer& peer = connect_raw(opening() + attach_frame(0, true, string_of("a")) + flow_frame(0, 9, 1));
  send(sender(connect(), "a"), data(std::string(100'000, '~')));
  publish("a", "z");
  // An outcome before the last part must not cut the message short.
  write(peer, frame_of(Descriptor::kDisposition, kYes + uint_of(0) + kNothing + kYes));
  EXPECT_EQ(counters[Count::kSent], 0);
  write(peer, flow_frame(0, 9, 100));
  EXPECT_GE(std::ranges::count(peer.heard, '~'), 100'000);
  EXPECT_TRUE(peer.heard.ends_with('z'));
  EXPECT_EQ(counters[Count::kReleased], 1);
}

}  // namespace

}  // namespace godwit::amqp
