#include "tests/unit/coap/fixture.h"

namespace godwit::coap {
namespace {

using CoapObserve = CoapTest;

TEST_F(CoapObserve, OneNotificationIsUnderWayAndNoneIsMerged) {
  ask(kSensor, {Code::kPut, "ps/a", "state"});
  Got got = observe(kLamp, "ps/a");
  EXPECT_EQ(got.payload, "state");
  const std::uint32_t first = got.options.at(kObserve);
  for (int number = 1; number <= 20; ++number) {
    post("ps/a", std::to_string(number));
  }
  got = next(kLamp);
  for (std::uint32_t number = 1; number <= 20; ++number) {
    ASSERT_EQ(got.payload, std::to_string(number));
    EXPECT_EQ(got.options.at(kObserve), first + number);
    EXPECT_EQ(next(kLamp).code, "none");
    got = reply(kLamp, got);
  }
  EXPECT_EQ(got.code, "none");
}

TEST_F(CoapObserve, ADeviceThatSleptForAnHourGetsWhatWaitedTopicByTopic) {
  observe(kLamp, "ps/a");
  observe(kLamp, "ps/b");
  post("ps/a", "a1");
  world->pass(30min);
  EXPECT_EQ(world->sent[kLamp].size(), 5U);
  EXPECT_EQ(world->metric("godwit_coap_observations"), 0);
  post("ps/b", "stale", {{kMaxAge, 60}});
  post("ps/b", "b1");
  world->pass(30min);
  for (const std::string topic : {"b", "a"}) {
    EXPECT_EQ(observe(kLamp + 1, "ps/" + topic).payload, "");
    const Got got = next(kLamp + 1);
    EXPECT_EQ(got.payload, topic + "1");
    EXPECT_EQ(reply(kLamp + 1, got).code, "none");
  }
}

TEST_F(CoapObserve, ARepeatTakesANewIdAndAnAckOfTheOldOneCounts) {
  observe(kLamp, "ps/a");
  post("ps/a", "1");
  post("ps/a", "2");
  world->pass(10s);
  const Got first = next(kLamp);
  EXPECT_EQ(next(kLamp).head.id, first.head.id);
  const Got third = next(kLamp);
  EXPECT_NE(third.head.id, first.head.id);
  EXPECT_EQ(third.options, first.options);
  EXPECT_EQ(reply(kLamp, first).payload, "2");
  reply(kLamp, third);
  EXPECT_EQ(world->metric("godwit_coap_notifications_total"), 1);
}

TEST_F(CoapObserve, OnlyADeregistrationWithoutKeepEndsTheSession) {
  observe(kLamp, "ps/a");
  post("ps/a", "1");
  reply(kLamp, next(kLamp), Type::kReset);
  EXPECT_EQ(world->metric("godwit_coap_observations"), 0);
  for (const char* uri : {"ps/a?keep=true", "ps/a"}) {
    observe(kLamp, uri);
    EXPECT_EQ(next(kLamp).payload, "1");
    ask(kLamp, {Code::kGet, uri, "", {{kObserve, 1}}});
    EXPECT_EQ(world->metric("godwit_coap_observations"), 1);
    last_id += 254;  // The next request has the token of the registration.
    EXPECT_EQ(ask(kLamp, {Code::kGet, uri, "", {{kObserve, 1}}}).code, "2.05");
  }
  observe(kLamp, "ps/a");
  EXPECT_EQ(next(kLamp).code, "none");
}

TEST_F(CoapObserve, ANewRegistrationGetsTheOpenNotificationUnderItsTokenAndALaterNumber) {
  observe(kLamp, "ps/a");
  post("ps/a", "1");
  next(kLamp);
  const Got response = observe(kLamp, "ps/a");
  const Got again = next(kLamp);
  EXPECT_EQ(again.payload, "1");
  EXPECT_EQ(again.head.token, response.head.token);
  EXPECT_GT(again.options.at(kObserve), response.options.at(kObserve));
}

TEST_F(CoapObserve, ALargeMessageCountsOnlyWithTheAckOfItsLastBlock) {
  const Ask second{Code::kGet, "ps/a", "", {{kBlock2, Block{1}.value()}}};
  observe(kLamp, "ps/a");
  post("ps/a", std::string(1'024, 'x') + "one");
  post("ps/a", std::string(1'024, 'x') + "two");
  reply(kLamp, next(kLamp));
  const Bytes request = datagram_of(second);
  EXPECT_EQ(send(kLamp, request).code, "0.00");
  const Got last = next(kLamp);
  EXPECT_EQ(last.payload, "one");
  EXPECT_EQ(world->metric("godwit_coap_notifications_total"), 0);
  reply(kLamp, reply(kLamp, last));
  EXPECT_EQ(send(kLamp, request).code, "0.00");
  world->pass(250s);
  EXPECT_EQ(next(kLamp).code, "4.08");

  observe(kLamp + 1, "ps/a");
  next(kLamp + 1);
  ask(kLamp + 1, second);
  EXPECT_EQ(next(kLamp + 1).payload, "two");
}

TEST_F(CoapObserve, ASlowDeviceLosesOnlyTheOldestQos0Messages) {
  observe(kLamp, "ps/a");
  post("ps/a", "first");
  post("ps/a", "second");
  for (int number = 0; number < 300; ++number) {
    ask(kSensor, {Code::kPost, "ps/a", std::to_string(number), {}, Type::kNonConfirmable});
  }
  const Got second = reply(kLamp, next(kLamp));
  EXPECT_EQ(second.payload, "second");
  EXPECT_EQ(reply(kLamp, second).payload, "46");
  EXPECT_EQ(world->metric("godwit_messages_dropped_total"), 46);
}

TEST_F(CoapObserve, ASlowDeviceHoldsFewBytes) {
  observe(kLamp, "ps/a");
  for (int number = 0; number < 30; ++number) {
    ask(kSensor, {Code::kPost, "ps/a", std::string(60'000, 'x'), {}, Type::kNonConfirmable});
  }
  EXPECT_LT(world->metric("godwit_coap_held_bytes"), 700'000);
}

TEST_F(CoapObserve, ABlockOfAReadDoesNotCountForANotification) {
  observe(kLamp, "ps/a");
  ask(kSensor, {Code::kPut, "ps/a", std::string(100, 'r')});
  reply(kLamp, next(kLamp));
  ask(kLamp, {Code::kGet, "ps/a", "", {{kBlock2, Block{.exponent = 0}.value()}}});
  post("ps/a", std::string(1'030, 'x'));
  next(kLamp);
  EXPECT_EQ(ask(kLamp, {Code::kGet, "ps/a", "", {{kBlock2, Block{1}.value()}}}).code, "2.05");
  EXPECT_EQ(next(kLamp).code, "none");
}

TEST_F(CoapObserve, ALateCopyOfARegistrationHoldsNothingUp) {
  ask(kSensor, {Code::kPut, "ps/a", std::string(1'030, 'r')});
  const Bytes registration = datagram_of({Code::kGet, "ps/a", "", {{kObserve, 0}}});
  send(kLamp, registration);
  ask(kLamp, {Code::kGet, "ps/a", "", {{kBlock2, Block{1}.value()}}});
  reply(kLamp, next(kLamp));
  send(kLamp, registration);
  post("ps/a", "1");
  EXPECT_EQ(next(kLamp).payload, "1");
}

TEST_F(CoapObserve, AnIdleDeviceStaysWhileItAnswersPings) {
  observe(kLamp, "ps/a");
  world->pass(1h);
  const Got ping = next(kLamp);
  EXPECT_EQ(ping.code, "0.00");
  reply(kLamp, ping, Type::kReset);
  world->pass(50min);
  EXPECT_EQ(world->metric("godwit_coap_observations"), 1);
}

TEST_F(CoapObserve, ADeviceHearsOfATakeOverAndOfAStop) {
  observe(kLamp, "ps/a");
  const Token token = observe(kLamp + 1, "ps/a").head.token;
  EXPECT_EQ(next(kLamp).code, "5.03");
  world->stop();
  const Got got = next(kLamp + 1);
  EXPECT_EQ(got.code, "5.03");
  EXPECT_EQ(got.head.token, token);
}

}  // namespace
}  // namespace godwit::coap
