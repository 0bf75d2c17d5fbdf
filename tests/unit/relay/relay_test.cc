// These tests run the relay on two I/O threads with real sockets and fronts, and play the child.
#include "broker/gateway/relay/relay.h"

#include <gtest/gtest.h>

#include <map>
#include <tuple>

#include "broker/gateway/relay/frame.h"
#include "tests/unit/net/broker_loop.h"

namespace godwit::relay {
namespace {

using net::test::LoopClient;
using net::test::publish_bytes;

constexpr ChannelId kOne{1};
constexpr ChannelId kTwo{2};
constexpr std::string_view kCut = "godwit_amqp_connections_cut_total";
constexpr std::string_view kFailures = "godwit_amqp_process_failures_total";

class AmqpRelay : public testing::Test {
 public:
  net::test::Peer connect(std::size_t thread, std::string address, int buffer_bytes = 0) {
    net::test::Pair ends = net::test::connected_pair(buffer_bytes);
    loop.thread(thread).mailbox().post_always(net::NewSocket{.socket = std::move(ends.server),
                                                             .address = std::move(address),
                                                             .stream = nullptr,
                                                             .gateway = gateway::GatewayId::kAmqp});
    return std::move(ends.client);
  }
  void start_child() {
    reader = {};
    pair = LoopClient(loop, connect(1, "child 1"));
    say({Kind::kAlive});
    EXPECT_TRUE(reaches("godwit_amqp_process_up", 1));
  }
  LoopClient knock() {
    LoopClient client(loop, connect(0, "192.0.2.7:1", 32'768));
    client.send(as_bytes("AMQP"));
    return client;
  }
  LoopClient enter() {
    LoopClient client = knock();
    id = PeerId{++peers};
    EXPECT_TRUE(hears(Kind::kData, kSocket, 4));
    return client;
  }
  void say(const Frame& frame) {
    Bytes bytes;
    encode(frame, bytes);
    pair.send(bytes);
  }
  // Sends MQTT bytes within the window, until they end or the peer is cut.
  void write(ChannelId channel, ByteView bytes) {
    EXPECT_TRUE(until([&] {
      std::size_t& sent = written[{id, channel}];
      const auto size =
          std::min(bytes.size(), Window::kMqttBytes + got(Kind::kCredit, channel) - sent);
      say({Kind::kData, id, channel, 0, bytes.first(size)});
      sent += size;
      bytes = bytes.subspan(size);
      return bytes.empty() || got(Kind::kForget, kSocket) > 0;
    }));
  }
  void log_in(ChannelId channel) {
    say({Kind::kOpen, id, channel});
    write(channel, testkit::connect_bytes("$amqp/" + std::to_string(written.size()), {}));
    EXPECT_TRUE(loop.authentication.hold ? until([&] { return loop.authentication.waiting() > 0; })
                                         : hears(Kind::kData, channel));
  }
  bool until(const std::function<bool()>& condition) {
    return loop.run_until([&] {
      Bytes bytes;
      pair.peer().poll_into(bytes);
      EXPECT_TRUE(reader.read(bytes, [&](const Frame& frame) {
        heard[{frame.kind, frame.peer, frame.channel}] +=
            std::max<std::size_t>(1, frame.amount + frame.body.size());
        return Result<void, Violation>();
      }));
      return condition();
    });
  }
  // Returns the bytes, the credit or the frames that have come for the latest peer.
  std::size_t got(Kind kind, ChannelId channel) { return heard[{kind, id, channel}]; }
  bool hears(Kind kind, ChannelId channel, std::size_t amount = 1) {
    return until([&] { return got(kind, channel) >= amount; });
  }
  bool reaches(std::string_view metric, std::int64_t value, std::string_view label = {}) {
    return until([&] { return loop.metric(metric, label) == value; });
  }
  void settle() {
    until([turns = 0]() mutable { return ++turns > 10; });
  }
  // The child then has to go, with its peer, and another one can serve.
  void expect_violation(const std::function<void()>& act) {
    const std::int64_t before = loop.metric(kFailures, "violation");
    LoopClient client = enter();
    log_in(kOne);
    act();
    EXPECT_TRUE(reaches(kFailures, before + 1, "violation")) << "case " << before;
    EXPECT_EQ(kills, before + 1);
    EXPECT_TRUE(client.closed_by_broker());
    start_child();
  }

  void SetUp() override { start_child(); }
  void TearDown() override {
    pair.peer().close();
    EXPECT_TRUE(loop.run_until([&] { return loop.front(1).connection_count() == 0; }));
    for (const char* gauge : {"godwit_amqp_connections", "godwit_amqp_held_bytes", "links"}) {
      EXPECT_EQ(loop.metric(gauge), 0) << gauge;
    }
  }

  net::test::NullLogSink sink;
  int kills = 0;
  net::test::BrokerLoop loop{
      {.threads = 2,
       .relay = relay_with({.home = ThreadIndex(1),
                            .peers_max = 2,
                            .channels_max = 2,
                            .held_bytes_max = 500'000,
                            .child_metrics = {{MetricKind::kGauge, "links", ""},
                                              {MetricKind::kCounter, "sent", ""}},
                            .log = Log(sink),
                            .child_is_over = [this](std::string_view) { ++kills; }})}};
  LoopClient pair{loop, net::test::Peer()};
  FrameReader reader;
  std::map<std::tuple<Kind, PeerId, ChannelId>, std::size_t> heard;
  std::map<std::pair<PeerId, ChannelId>, std::size_t> written;
  std::uint64_t peers = 0;
  PeerId id = {};
  const Bytes block = Bytes(Frame::kBodyBytesMax);
};

TEST_F(AmqpRelay, a_packet_may_be_larger_than_the_window) {
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("t");
  const LoopClient client = enter();
  log_in(kOne);
  write(kOne, publish_bytes("t", std::string(300'000, 'x')));
  EXPECT_EQ(subscriber.expect_publish().size(), 300'000U);
}

TEST_F(AmqpRelay, held_back_bytes_get_no_credit_and_outlive_their_peer) {
  LoopClient subscriber(loop, "s");
  subscriber.subscribe("t");
  LoopClient client = enter();
  log_in(kOne);
  loop.authentication.hold = true;
  log_in(kTwo);
  write(kTwo, publish_bytes("t", std::string(60'000, 'x')));
  write(kOne, publish_bytes("t", "overtakes"));
  EXPECT_EQ(subscriber.expect_publish(), "overtakes");
  settle();
  EXPECT_EQ(got(Kind::kCredit, kTwo), 0U);
  say({Kind::kClose, id, kTwo});
  say({Kind::kForget, id});
  EXPECT_TRUE(client.closed_by_broker());
  loop.authentication.answer_all();
  EXPECT_EQ(subscriber.expect_publish().size(), 60'000U);
  EXPECT_TRUE(reaches("godwit_amqp_connections", 0));
}

TEST_F(AmqpRelay, output_beyond_the_window_stays_in_the_front) {
  const LoopClient client = enter();
  log_in(kOne);
  write(kOne, net::test::subscribe_bytes("t"));
  write(kOne, publish_bytes("t", std::string(100'000, 'x')));
  ASSERT_TRUE(hears(Kind::kData, kOne, Window::kMqttBytes));
  log_in(kTwo);
  EXPECT_EQ(got(Kind::kData, kOne), Window::kMqttBytes);
  EXPECT_GT(loop.front(1).output_bytes(), 30'000U);
  say({Kind::kCredit, id, kOne, Window::kMqttBytes});
  EXPECT_TRUE(hears(Kind::kData, kOne, 100'000));
}

TEST_F(AmqpRelay, a_stranger_has_a_small_window) {
  LoopClient client = enter();
  for (int count = 0; count < 16; ++count) {
    client.peer().send_some(ByteView(block).first(8'192));
    settle();
  }
  const std::size_t before = got(Kind::kData, kSocket);
  ASSERT_LT(before, block.size());
  log_in(kOne);
  say({Kind::kCredit, id, kSocket, Window::kCreditMin});
  EXPECT_TRUE(hears(Kind::kData, kSocket, before + 1));
}

TEST_F(AmqpRelay, a_socket_is_not_read_beyond_its_window) {
  LoopClient client = enter();
  log_in(kOne);
  ASSERT_TRUE(until([&] {
    client.peer().send_some(block);
    return got(Kind::kData, kSocket) >= Window::kSocketBytes;
  }));
  settle();
  const std::size_t before = got(Kind::kData, kSocket);
  client.peer().send_some(block);
  settle();
  EXPECT_EQ(got(Kind::kData, kSocket), before);
  say({Kind::kCredit, id, kSocket, before});
  EXPECT_TRUE(hears(Kind::kData, kSocket, before + 1));
}

TEST_F(AmqpRelay, credit_for_a_socket_comes_as_its_client_reads) {
  LoopClient client = enter();
  for (int count = 0; count < 8; ++count) {
    say({Kind::kData, id, kSocket, 0, block});
  }
  log_in(kOne);
  EXPECT_LT(got(Kind::kCredit, kSocket), 6 * block.size());
  EXPECT_TRUE(until(
      [&] { return client.has_received() && got(Kind::kCredit, kSocket) > 7 * block.size(); }));
}

TEST_F(AmqpRelay, the_child_hears_of_new_rules_and_may_ask_them) {
  const LoopClient client = enter();
  log_in(kOne);
  const auto policy = access::Policy::parse("allow everyone any a/#", "rules").value();
  loop.thread(1).mailbox().post_always(net::FrontCall{
      [policy](front::Front& its, front::Turn& turn) { its.set_policy(*policy, turn); }});
  ASSERT_TRUE(until([&] { return heard.contains({Kind::kRules, PeerId{}, kSocket}); }));
  say({Kind::kAsk, id, kTwo, 0, as_bytes("a")});  // It may have crossed a kClose.
  const auto is_answered = [&](std::string_view topics, Kind verdict) {
    const std::size_t before = got(verdict, kOne);
    say({Kind::kAsk, id, kOne, 0, as_bytes(topics)});
    return hears(verdict, kOne, before + topics.size());
  };
  for (const char* topics : {"a/b", "a/+", "$share/g/a/#"}) {
    EXPECT_TRUE(is_answered(topics, Kind::kAllowed)) << topics;
  }
  for (const char* topics : {"b", "#", "a/#/b"}) {
    EXPECT_TRUE(is_answered(topics, Kind::kDenied)) << topics;
  }
  EXPECT_EQ(kills, 0);
}

TEST_F(AmqpRelay, a_child_that_breaks_a_rule_is_replaced) {
  for (Frame frame :
       {Frame{static_cast<Kind>(200)}, Frame{Kind::kStop}, Frame{Kind::kPeer}, Frame{Kind::kRules},
        Frame{Kind::kAllowed, {}, kOne}, Frame{Kind::kDenied, {}, kOne},
        Frame{Kind::kAsk, {}, kOne}, Frame{Kind::kAsk, {}, kSocket, 0, as_bytes("t")},
        Frame{Kind::kOpen, {}, kOne}, Frame{Kind::kOpen, {}, kSocket},
        Frame{Kind::kCredit, {}, kSocket, 5}, Frame{Kind::kCredit, {}, kOne, 1'000},
        Frame{Kind::kData, {}, kOne, 0, block}, Frame{Kind::kCount, {}, kTwo, 1},
        Frame{Kind::kCount, {}, kOne, UINT32_MAX}}) {
    expect_violation([&] {
      frame.peer = id;
      say(frame);
    });
  }
  expect_violation([&] {
    for (int count = 0; count < 24; ++count) {
      say({Kind::kData, id, kSocket, 0, block});
    }
  });
}

TEST_F(AmqpRelay, a_child_cannot_use_the_id_of_another_client) {
  LoopClient other(loop, "other");
  for (const char* name : {"other", "", "$http/x"}) {
    expect_violation([&] {
      const Bytes packet = testkit::connect_bytes(name, {});
      say({Kind::kOpen, id, kTwo});
      write(kTwo, ByteView(packet).first(5));
      settle();
      write(kTwo, ByteView(packet).subspan(5));
    });
  }
  const LoopClient client = enter();
  log_in(kOne);
  write(kOne, testkit::connect_bytes("other", {}));
  EXPECT_TRUE(hears(Kind::kClose, kOne));
  other.subscribe("still/here");
}

TEST_F(AmqpRelay, too_many_channels_or_bytes_end_only_their_peer) {
  const LoopClient first = enter();
  for (const ChannelId channel : {kOne, kTwo, ChannelId{3}, ChannelId{4}}) {
    say({Kind::kOpen, id, channel});
  }
  EXPECT_TRUE(reaches(kCut, 1, "too_many_links"));
  const LoopClient second = enter();
  log_in(kOne);
  write(kOne, publish_bytes("t", std::string(600'000, 'x')));
  EXPECT_TRUE(reaches(kCut, 1, "memory"));
  EXPECT_EQ(kills, 0);
}

TEST_F(AmqpRelay, the_peer_that_holds_most_is_cut_for_memory) {
  const Bytes packet = publish_bytes("t", std::string(600'000, 'x'));
  const LoopClient large = enter();
  log_in(kOne);
  write(kOne, ByteView(packet).first(490'000));
  const LoopClient small = enter();
  log_in(kOne);
  write(kOne, ByteView(packet).first(20'000));
  EXPECT_TRUE(reaches(kCut, 1, "memory"));
  EXPECT_EQ(loop.metric("godwit_amqp_held_bytes"), 20'000);
}

TEST_F(AmqpRelay, strangers_do_not_keep_their_places) {
  LoopClient silent(loop, connect(0, "192.0.2.8:1"));
  const LoopClient user = enter();
  log_in(kOne);
  LoopClient stranger = enter();
  EXPECT_TRUE(knock().closed_by_broker());
  EXPECT_EQ(loop.metric(kCut, "full"), 1);
  loop.clock.advance(Limits::kStranger);
  LoopClient next = enter();
  EXPECT_TRUE(stranger.closed_by_broker());
  loop.clock.advance(Limits::kLogin);
  EXPECT_TRUE(next.closed_by_broker());
  EXPECT_TRUE(silent.closed_by_broker());
  EXPECT_EQ(loop.metric("godwit_amqp_connections"), 1);
}

TEST_F(AmqpRelay, a_lost_socket_keeps_its_channels_only_for_a_while) {
  LoopClient client = enter();
  client.peer().close();
  ASSERT_TRUE(hears(Kind::kClose, kSocket));
  log_in(kOne);
  loop.clock.advance(Limits::kFarewell);
  EXPECT_TRUE(hears(Kind::kForget, kSocket));
}

TEST_F(AmqpRelay, a_silent_child_is_replaced_but_not_for_a_pause_of_the_node) {
  say({Kind::kCount, {}, {}, 3});
  EXPECT_TRUE(reaches("links", 3));
  loop.clock.advance(std::chrono::hours(1));
  settle();
  EXPECT_EQ(kills, 0);
  for (Duration time = {}; time < Limits::kSilence; time += Limits::kSweep) {
    loop.clock.advance(Limits::kSweep);
    loop.turn();
  }
  EXPECT_EQ(loop.metric(kFailures, "hung"), 1);
  const LoopClient waits = knock();
  settle();
  start_child();
  EXPECT_TRUE(reaches("godwit_amqp_connections", 1));
}

TEST_F(AmqpRelay, a_stop_waits_for_the_last_words_but_not_for_long) {
  LoopClient forgotten = enter();
  LoopClient told = enter();
  loop.thread(1).begin_stop({});
  ASSERT_TRUE(until([&] { return heard.contains({Kind::kStop, PeerId{}, kSocket}); }));
  say({Kind::kData, id, kSocket, 0, as_bytes("bye")});
  say({Kind::kForget, id});
  EXPECT_TRUE(told.closed_by_broker() && told.has_received());
  loop.clock.advance(Limits::kStop);
  EXPECT_TRUE(forgotten.closed_by_broker());
  EXPECT_EQ(kills, 1);
}

}  // namespace
}  // namespace godwit::relay
