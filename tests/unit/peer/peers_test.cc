// These tests run several nodes in one process, connected over loopback.
#include "cluster/peer/peers.h"

#include <gtest/gtest.h>

#include "cluster/peer/support/repeat_filter.h"
#include "tests/unit/peer/relay.h"
#include "tests/unit/peer/test_node.h"

namespace godwit::peer::test {
namespace {

TEST(Peers, three_nodes_send_to_each_other_on_every_stream) {
  TestNode one(settings_of(1));
  TestNode two(settings_of(2));
  TestNode three(settings_of(3));
  introduce({&one, &two, &three});

  const FrameHeader header{.group = raft::GroupId(7), .term = raft::Term(5), .kind = 9};
  for (const StreamKind stream :
       {StreamKind::kRaft, StreamKind::kData, StreamKind::kStatus, StreamKind::kSnapshot}) {
    const SendToken token = one.send(three.id(), stream, "hello", header);
    EXPECT_EQ(one.wait_for_outcome(token), Outcome::kDelivered);
    EXPECT_EQ(three.messages().back(), (Message{one.id(), stream, header, "hello"}));
  }
  const SendToken back = three.send(one.id(), StreamKind::kData, "hello yourself");
  EXPECT_EQ(three.wait_for_outcome(back), Outcome::kDelivered);
  EXPECT_TRUE(two.messages().empty());
}

TEST(Peers, frames_of_a_stream_arrive_in_order_and_gathered) {
  constexpr std::size_t kCount = 5'000;
  TestNode one(settings_of(1));
  TestNode two(settings_of(2));
  introduce({&one, &two});
  SendToken last;
  for (std::size_t i = 0; i < kCount; ++i) {
    last = one.send(two.id(), StreamKind::kData, std::to_string(i));
    if (i % 1'000 == 0) {
      EXPECT_EQ(one.wait_for_outcome(last), Outcome::kDelivered);
    }
  }
  EXPECT_EQ(one.wait_for_outcome(last), Outcome::kDelivered);
  const std::vector<Message> messages = two.messages();
  ASSERT_EQ(messages.size(), kCount);
  for (std::size_t i = 0; i < kCount; ++i) {
    ASSERT_EQ(messages[i].body, std::to_string(i));
  }
  EXPECT_LT(one.metric("godwit_peer_sent_batches_total", "data"),
            static_cast<std::int64_t>(kCount / 2));
}

TEST(Peers, a_send_to_nobody_has_an_outcome_too) {
  TestNode one(settings_of(1));
  EXPECT_EQ(one.wait_for_outcome(one.send(NodeId(9), StreamKind::kRaft, "x")),
            Outcome::kNotConnected);
}

TEST(Peers, a_reader_that_stands_still_costs_a_bounded_amount) {
  Settings settings = settings_of(1);
  settings.queue_bytes_max = 100'000;
  TestNode one(settings);
  settings = settings_of(2);
  settings.credit_bytes = 20'000;
  TestNode two(settings);
  introduce({&one, &two});

  two.take_nothing(true);
  const std::string body(9'000, 'x');
  std::vector<SendToken> tokens;
  for (int i = 0; i < 20; ++i) {
    tokens.push_back(one.send(two.id(), StreamKind::kData, body));
  }
  // A send that has no room is reported at once, while the other sends wait.
  EXPECT_EQ(one.wait_for_outcome(tokens.back()), Outcome::kNoRoom);
  EXPECT_LE(one.metric("godwit_peer_sent_bytes_total", "data"), 20'000);
  EXPECT_EQ(two.messages().size(), 0U);

  two.take_nothing(false);
  EXPECT_EQ(one.wait_for_outcome(tokens.front()), Outcome::kDelivered);
  std::size_t delivered = 0;
  for (const SendToken token : tokens) {
    delivered += one.wait_for_outcome(token) == Outcome::kDelivered ? 1 : 0;
  }
  EXPECT_EQ(delivered, 11U);
  EXPECT_EQ(two.messages().size(), delivered);
}

TEST(Peers, what_is_too_large_is_never_sent) {
  Settings settings = settings_of(1);
  settings.batch_bytes_max = 1'000;
  TestNode one(settings);
  TestNode two(settings_of(2));
  introduce({&one, &two});
  EXPECT_EQ(one.wait_for_outcome(one.send(two.id(), StreamKind::kData, std::string(1'000, 'x'))),
            Outcome::kTooLarge);
}

TEST(Peers, a_node_that_comes_back_is_another_process) {
  TestNode one(settings_of(1));
  auto two = std::make_unique<TestNode>(settings_of(2));
  introduce({&one, two.get()});
  two->take_nothing(true);
  const SendToken token = one.send(two->id(), StreamKind::kRaft, "x");
  const std::string address = two->address();
  two.reset();
  EXPECT_EQ(one.wait_for_outcome(token), Outcome::kLost);
  one.wait_for_peer_gone(NodeId(2));

  Settings settings = settings_of(2);
  settings.listen = "127.0.0.1" + address.substr(address.rfind(':'));
  settings.self.address = address;
  TestNode again(settings);
  again.connect({one.member()});
  again.wait_for_peer(one.id());
  one.wait_for_peer(again.id());
  const std::vector<Id> processes = one.processes(again.id());
  EXPECT_EQ(processes.size(), 2U);
  EXPECT_NE(processes.front(), processes.back());
  EXPECT_EQ(one.wait_for_outcome(one.send(again.id(), StreamKind::kRaft, "y")),
            Outcome::kDelivered);
}

// No packet says that the other end is gone.
TEST(Peers, a_cut_wire_is_noticed_and_mended) {
  Settings settings = settings_of(1);
  settings.ping_interval = std::chrono::milliseconds(200);
  settings.ping_deadline = std::chrono::milliseconds(200);
  settings.hello_deadline = std::chrono::milliseconds(500);
  TestNode one(settings);
  Relay relay;
  settings = settings_of(2);
  settings.self.address = relay.address();
  TestNode two(settings);
  relay.lead_to(two.port());
  introduce({&one, &two});

  relay.cut(true);
  const SendToken token = one.send(two.id(), StreamKind::kRaft, "x");
  EXPECT_EQ(one.wait_for_outcome(token), Outcome::kLost);
  one.wait_for_peer_gone(two.id());
  relay.cut(false);
  one.wait_for_peer(two.id());
}

// Node `number` has all features of this version, and closes a silent connection after 1.8 s.
Settings with_pulses(std::uint64_t number) {
  Settings settings = settings_of(number);
  settings.self.versions = {};
  settings.ping_interval = std::chrono::milliseconds(900);
  settings.ping_deadline = std::chrono::milliseconds(900);
  return settings;
}

TEST(Peers, a_batch_may_take_longer_than_a_ping_is_waited_for) {
  TestNode one(with_pulses(1));
  Relay relay;
  Settings settings = with_pulses(2);
  settings.self.address = relay.address();
  TestNode two(settings);
  relay.lead_to(two.port());
  introduce({&one, &two});

  relay.narrow();
  const std::string chunk(std::size_t{1} << 20U, 'x');  // It takes 2.5 s or more.
  // A paused machine may cost one attempt. Without pulses, every attempt is lost.
  Outcome outcome = Outcome::kLost;
  for (int attempt = 0; attempt < 10 && outcome != Outcome::kDelivered; ++attempt) {
    one.wait_for_peer(two.id());
    outcome = one.wait_for_outcome(one.send(two.id(), StreamKind::kSnapshot, chunk));
  }
  EXPECT_EQ(outcome, Outcome::kDelivered);

  relay.cut(true);
  one.wait_for_peer_gone(two.id());  // Pulses do not hide a cable that is pulled.
  relay.cut(false);
}

TEST(Peers, a_node_of_the_first_feature_level_gets_no_pulses) {
  TestNode current(with_pulses(1));
  TestNode earlier(settings_of(2));
  introduce({&current, &earlier});
  // Each receipt takes half a second, in which a pulse is due.
  for (const auto& [from, to] : {std::pair(&current, &earlier), std::pair(&earlier, &current)}) {
    static_cast<void>(from->wait_for_outcome(from->send(to->id(), StreamKind::kData, "x")));
  }
  EXPECT_EQ(earlier.metric("godwit_peer_refused_total", "malformed_batch"), 0);
  EXPECT_EQ(earlier.metric("godwit_peer_refused_total", "malformed_receipt"), 0);
}

TEST(Peers, a_node_that_stays_away_is_logged_once_for_each_cause) {
  TestNode one(settings_of(1));
  Relay relay;  // It keeps the port, and closes every connection because it leads nowhere.
  one.connect({{relay.address(), NodeId(2), {}}});
  one.wait_for_failed_dial(12);
  // A connection may be closed or reset, which are different causes.
  std::set<std::string> causes;
  for (const std::string& line : one.lines_with("event=peer_unreachable")) {
    EXPECT_TRUE(causes.insert(without_digits(line)).second) << line;
  }
  EXPECT_FALSE(causes.empty());
  EXPECT_EQ(one.metric("godwit_peers_refusing"), 0);
}

// --- refused nodes -------------------------------------------------------------------------------

// Both nodes see the refusal, because the dialling node reads the other node's Hello.
void expect_refused(const Settings& settings, Refusal why) {
  TestNode one(settings_of(1));
  TestNode other(settings);
  one.connect({other.member()});
  other.connect({one.member()});
  one.wait_for_refusal(why);
  other.wait_for_refusal(why);
  one.wait_for_dial_refused(other.address(), why);
  EXPECT_EQ(one.metric("godwit_peers_up"), 0);
  EXPECT_EQ(other.metric("godwit_peers_up"), 0);
}

TEST(Peers, another_cluster_is_refused) {
  Settings settings = settings_of(2);
  settings.self.cluster.front() = std::byte{1};
  expect_refused(settings, Refusal::kWrongCluster);
}

TEST(Peers, a_refusal_that_lasts_is_logged_once_and_both_sides_know_of_it) {
  TestNode one(settings_of(1));
  TestNode stranger(settings_of(2));
  stranger.connect({one.member()});
  one.wait_for_refusal(Refusal::kWrongAddress);
  stranger.wait_for_failed_dial(stranger.metric("godwit_peer_dials_failed_total") + 5);
  EXPECT_EQ(one.lines_with("reason=wrong_address").size(), 1U);
  EXPECT_EQ(stranger.lines_with("why=wrong_address").size(), 1U);
  EXPECT_EQ(stranger.metric("godwit_peers_refusing"), 1);

  introduce({&one, &stranger});
  EXPECT_EQ(stranger.metric("godwit_peers_refusing"), 0);
}

TEST(Peers, a_version_too_far_away_is_refused) {
  Settings settings = settings_of(2);
  settings.self.versions = {2, 3};
  expect_refused(settings, Refusal::kWrongVersion);
}

TEST(Peers, a_copy_of_this_node_is_refused_at_the_address_of_another) {
  TestNode one(settings_of(1));
  TestNode copy(settings_of(1));
  one.connect({{copy.address(), NodeId(2), {}}});
  copy.connect({{one.address(), NodeId(2), {}}});
  one.wait_for_refusal(Refusal::kUnknownNode);
  copy.wait_for_refusal(Refusal::kUnknownNode);
  EXPECT_EQ(one.metric("godwit_peers_up"), 0);
  EXPECT_EQ(copy.metric("godwit_peers_up"), 0);
}

TEST(Peers, a_copy_of_another_node_is_refused_as_long_as_that_is_there) {
  TestNode one(settings_of(1));
  TestNode two(settings_of(2));
  introduce({&one, &two});
  Settings settings = settings_of(2);
  settings.self.address = two.address();
  TestNode copy(settings);
  copy.connect({one.member()});
  copy.wait_for_dial_refused(one.address(), Refusal::kNodeTwice);
  EXPECT_EQ(copy.metric("godwit_peers_up"), 0);
  EXPECT_EQ(one.processes(two.id()).size(), 1U);
  EXPECT_EQ(one.wait_for_outcome(one.send(two.id(), StreamKind::kRaft, "x")), Outcome::kDelivered);
  EXPECT_EQ(two.messages().size(), 1U);
}

TEST(Peers, a_stranger_is_refused) {
  TestNode one(settings_of(1));
  TestNode two(settings_of(2));
  two.connect({one.member()});
  one.wait_for_refusal(Refusal::kWrongAddress);
}

TEST(Peers, without_certificates_nobody_elsewhere_is_dialed) {
  TestNode one(settings_of(1));
  one.connect({{"192.0.2.1:7000", NodeId(2), {}}});
  one.wait_for_event("peer_needs_certificates");
  EXPECT_EQ(one.metric("godwit_peer_dials_failed_total"), 0);
}

TEST(Peers, a_port_in_use_is_an_error_at_the_start) {
  TestNode one(settings_of(1));
  Settings settings = settings_of(2);
  settings.listen = "127.0.0.1" + one.address().substr(one.address().rfind(':'));
  MetricSheet metrics;
  class Nobody final : public Receiver, public Clock, public Random, public LogSink {
    bool receive(Received& /*received*/) override { return true; }
    void sent(const std::vector<Sent>& /*outcomes*/) override {}
    void peer_up(const Identity& /*peer*/, std::uint32_t /*version*/) override {}
    void peer_down(const Identity& /*peer*/) override {}
    void dial_failed(const std::string& /*address*/, std::optional<Refusal> /*why*/) override {}
    [[nodiscard]] Instant now() const override { return {}; }
    [[nodiscard]] std::uint64_t next_u64() override { return 0; }
    void write(LogLevel /*level*/, std::string_view /*line*/, std::string_view /*event*/,
               bool /*rate_limited*/) override {}
    [[nodiscard]] LogLevel level() const override { return LogLevel::kOff; }
  } nobody;
  EXPECT_FALSE(Peers::start(settings, {nobody, nobody, nobody, nobody, metrics}).has_value());
  settings.listen = "0.0.0.0:0";
  EXPECT_FALSE(Peers::start(settings, {nobody, nobody, nobody, nobody, metrics}).has_value())
      << "without certificates only on loopback";
}

}  // namespace
}  // namespace godwit::peer::test
