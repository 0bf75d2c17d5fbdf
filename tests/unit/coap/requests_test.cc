#include "tests/unit/coap/fixture.h"

namespace godwit::coap {
namespace {

class CoapRequests : public CoapTest {
 protected:
  static Ask block_of(std::uint32_t number, bool has_more) {
    return {Code::kPut,
            "ps/big",
            std::string(1'024, static_cast<char>('0' + number)),
            {{kBlock1, Block{number, has_more}.value()}}};
  }
};

TEST_F(CoapRequests, SetsReadsAndForgetsAState) {
  EXPECT_EQ(ask(kLamp, {Code::kPut, "ps/a/b", "{}", {{kContentFormat, 50}, {kMaxAge, 90}}}).code,
            "2.04");
  world->pass(30s);
  const Got got = ask(kLamp, {Code::kGet, "ps/a/b"});
  EXPECT_EQ(got.payload, "{}");
  EXPECT_EQ(got.options, (Numbers{{kContentFormat, 50}, {kMaxAge, 60}}));
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/a/b", "", {{kAccept, 60}}}).code, "4.06");
  EXPECT_EQ(ask(kLamp, {Code::kDelete, "ps/a/b"}).code, "2.02");
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/a/b"}).code, "4.04");
}

TEST_F(CoapRequests, ConfirmsOnlyWhatTheShardsHave) {
  ask(kLamp, {Code::kPut, "ps/a", "0"});
  world->holds_shards = true;
  const Bytes request = datagram_of({Code::kPut, "ps/a", "1"});
  EXPECT_EQ(send(kLamp, request).code, "none");
  world->pass(2s);
  EXPECT_EQ(next(kLamp).code, "0.00");
  EXPECT_EQ(send(kLamp, request).code, "0.00");
  EXPECT_EQ(next(kLamp).code, "none");
  world->holds_shards = false;
  const Got got = next(kLamp);
  EXPECT_EQ(got.code, "2.04");
  EXPECT_EQ(got.head.type, Type::kConfirmable);
}

TEST_F(CoapRequests, AnUnprovenAddressGetsOneAnswerHoweverLongItTakes) {
  world->holds_shards = true;
  ask(kPlain, {Code::kPut, "ps/a", "1"});
  world->pass(5min);
  EXPECT_EQ(next(kPlain).code.front(), '5');
  EXPECT_EQ(next(kPlain).code, "none");
}

TEST_F(CoapRequests, ARepeatedRequestIsCarriedOutOnceWithinItsLifetime) {
  const Bytes old = datagram_of({Code::kPut, "ps/a", "old"});
  send(kPlain, old);
  last_id = 0;  // The device has restarted, and uses the id again.
  ask(kPlain, {Code::kPut, "ps/a", "new"});
  world->pass(240s);
  EXPECT_EQ(send(kPlain, old).code, "2.04");
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/a"}).payload, "new");
  world->pass(10s);
  send(kPlain, old);
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/a"}).payload, "old");
}

TEST_F(CoapRequests, ALargeAnswerNeedsAFreshEchoOfThatAddress) {
  ask(kLamp, {Code::kPut, "ps/aa", std::string(100, 'x')});
  const std::uint32_t echo = ask(kPlain, {Code::kGet, "ps/aa"}).options.at(kEcho);
  const Ask echoing{Code::kGet, "ps/aa", "", {{kEcho, echo}}};
  EXPECT_EQ(ask(kPlain + 1, echoing).code, "4.01");
  EXPECT_EQ(ask(kPlain, echoing).code, "2.05");
  EXPECT_EQ(ask(kPlain, {Code::kGet, "ps/aa"}).code, "2.05");
  EXPECT_EQ(ask(kPlain, {Code::kGet, "ps/aa", "", {{kEcho, echo + 1}}}).code, "4.01");
  world->pass(10min);
  EXPECT_EQ(ask(kPlain, echoing).code, "4.01");
}

TEST_F(CoapRequests, UnprovenSendersLeaveHalfOfThePlaces) {
  world.emplace(testkit::CoapOptions{.coap = {.devices_max = 4}});
  std::string codes;
  for (const int port : {1, 2, 3, 100, 101, 102}) {
    codes += ask(static_cast<std::uint16_t>(port), {Code::kPost, "ps/aa", "1"}).code + " ";
  }
  EXPECT_EQ(codes, "2.04 2.04 4.01 2.04 2.04 5.03 ");
}

TEST_F(CoapRequests, AStrangerCausesNoListingAndKeepsNoPlace) {
  world.emplace(testkit::CoapOptions{.allows_anonymous = false});
  const std::uint32_t echo = ask(kPlain, {Code::kGet, "ps"}).options[kEcho];
  EXPECT_EQ(world->metric("godwit_coap_requests_total"), 0);
  EXPECT_EQ(ask(kPlain, {Code::kGet, ".well-known/core", "", {{kEcho, echo}}}).code, "2.05");
  world->pass(2s);
  EXPECT_EQ(world->metric("godwit_coap_devices"), 0);
}

TEST_F(CoapRequests, AFinishedReadHoldsNothing) {
  ask(kSensor, {Code::kPut, "ps/a", std::string(1'030, 'r')});
  ask(kLamp, {Code::kGet, "ps/a"});
  const Bytes last = datagram_of({Code::kGet, "ps/a", "", {{kBlock2, Block{1}.value()}}});
  const Got got = send(kLamp, last);
  world->pass(1s);
  EXPECT_EQ(world->metric("godwit_coap_held_bytes"), 0);
  EXPECT_EQ(send(kLamp, last).options, got.options);
}

TEST_F(CoapRequests, ADeviceHasFewNamesAtATime) {
  for (int number = 0; number < 256; ++number) {
    post(fmt::format("ps/a?client={}", number), "1");
  }
  EXPECT_EQ(ask(kSensor, {Code::kPost, "ps/a?client=more", "1"}).code, "4.29");
  world->pass(2min);
  post("ps/a?client=more", "1");
}

TEST_F(CoapRequests, AFullWindowAsksToTryAgain) {
  ask(kLamp, {Code::kPut, "ps/a", "0"});
  world->holds_shards = true;
  for (int count = 0; count < 64; ++count) {
    ASSERT_EQ(ask(kLamp, {Code::kPut, "ps/a", "1"}).code, "none");
  }
  const Got got = ask(kLamp, {Code::kPut, "ps/a", "1"});
  EXPECT_EQ(got.code, "5.03");
  EXPECT_EQ(got.options.at(kMaxAge), 1U);
}

TEST_F(CoapRequests, BlocksEndAt64KiBAndAreReadFromOneMessage) {
  for (std::uint32_t number = 0; number < 64; ++number) {
    const Bytes block = datagram_of(block_of(number, number < 63));
    ASSERT_EQ(send(kLamp, block).code, number < 63 ? "2.31" : "2.04");
    ASSERT_EQ(send(kLamp, block).code, number < 63 ? "2.31" : "2.04");
  }
  EXPECT_EQ(ask(kLamp, block_of(64, false)).options.at(kSize1), 65'536U);
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/big"}).options.at(kSize2), 65'536U);
  ask(kSensor, {Code::kPut, "ps/big", "changed"});
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/big", "", {{kBlock2, Block{63}.value()}}}).payload,
            block_of(63, false).payload);
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/big", "", {{kBlock2, Block{64}.value()}}}).code, "4.00");
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/big"}).payload, "changed");
}

TEST_F(CoapRequests, BlocksNeedALoginAnOrderAndAPace) {
  world.emplace(testkit::CoapOptions{.allows_anonymous = false});
  EXPECT_EQ(ask(kPlain, block_of(0, true)).code, "4.01");
  EXPECT_EQ(world->metric("godwit_coap_held_bytes"), 0);
  EXPECT_EQ(ask(kLamp, block_of(0, true)).code, "2.31");
  EXPECT_EQ(ask(kLamp, block_of(2, true)).code, "4.08");
  world->pass(250s);
  EXPECT_EQ(ask(kLamp, block_of(1, false)).code, "4.08");
}

TEST_F(CoapRequests, DiscoveryListsWhatTheRulesShowAndKeepsTopicsAsText) {
  world.emplace(testkit::CoapOptions{
      .policy = access::Policy::parse("allow user lamp publish #\nallow user lamp subscribe a/#\n",
                                      "rules")
                    .value()});
  ask(kLamp, {Code::kPut, "ps/a/>,<", "1", {{kContentFormat, 60}}});
  ask(kLamp, {Code::kPut, "ps/secret", "1"});
  EXPECT_EQ(ask(kLamp, {Code::kGet, ".well-known/core?rt=core.ps.data"}).payload,
            R"(</ps/a/%3e%2c%3c>;rt="core.ps.data";obs;ct=60)");
  EXPECT_EQ(ask(kLamp, {Code::kGet, ".well-known/core?href=/ps/a/b/*"}).payload, "");
  EXPECT_EQ(observe(kLamp, "ps/secret").code, "4.03");
  EXPECT_EQ(ask(kPlain, {Code::kPost, "ps/a", "1"}).code, "4.03");
}

TEST_F(CoapRequests, ANonIsPublishedEvenIfTheDeviceClosesAtOnce) {
  world->receive(kLamp, datagram_of({Code::kPut, "ps/a", "1", {}, Type::kNonConfirmable}));
  world->lose(kLamp);
  EXPECT_EQ(next(kLamp).code, "none");
  EXPECT_EQ(ask(kLamp + 1, {Code::kGet, "ps/a"}).payload, "1");
}

}  // namespace
}  // namespace godwit::coap
