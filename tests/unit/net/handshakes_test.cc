// These tests cover the limits of handshakes on a real I/O thread (time for each, number, time in
// one turn), and what handshakes report.
#include "broker/net/io/handshakes.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "broker/net/layers/server_layers.h"
#include "tests/testkit/shorthand.h"
#include "tests/unit/net/broker_loop.h"
#include "tests/unit/net/stream_pair.h"

namespace godwit::net::test {
namespace {

constexpr std::string_view kHeader = "PROXY TCP4 192.0.2.7 198.51.100.1 40320 1883\r\n";

std::unique_ptr<Stream> proxied() { return make_server_stream({.proxy_protocol = true}); }

// This handshake needs two bytes, and each byte takes the given time.
class SlowTransform final : public Transform {
 public:
  SlowTransform(ManualClock& clock, Duration takes) : clock_(clock), takes_(takes) {}
  [[nodiscard]] Layer layer() const override { return Layer::kTls; }
  [[nodiscard]] bool ready() const override { return seen_ >= 2; }
  [[nodiscard]] Inbound inbound(std::span<std::byte> input, std::span<std::byte> /*scratch*/,
                                Bytes& reply) override {
    clock_.advance(takes_);
    seen_ += input.size();
    append(reply, input);
    return {};
  }
  void outbound(std::span<const ByteView> /*input*/, Bytes& /*output*/) override {}
  void finish(Bytes& /*output*/) override {}

 private:
  ManualClock& clock_;
  const Duration takes_;
  std::size_t seen_ = 0;
};

class HandshakesTest : public testing::Test {
 protected:
  static LoopOptions options() {
    LoopOptions options;
    options.handshakes = {.deadline = std::chrono::seconds(5), .unfinished_max = 3};
    return options;
  }
  std::int64_t ended(std::string_view how) const {
    return loop_.metric("godwit_network_handshakes_total", how);
  }

  // Begins `count` handshakes together. Each step of a handshake takes `step`.
  std::vector<Peer> storm(std::int64_t count, Duration step) {
    std::vector<Peer> peers;
    for (std::int64_t i = 0; i < count; ++i) {
      peers.push_back(
          loop_.connect(0, stream_of(std::make_unique<SlowTransform>(loop_.clock, step))));
    }
    EXPECT_TRUE(loop_.run_until([&] { return loop_.sockets() == count; }));
    for (Peer& peer : peers) {
      peer.send("x");
    }
    return peers;
  }

  BrokerLoop loop_{options()};
};

TEST_F(HandshakesTest, a_connection_behind_a_header_is_served_and_counted) {
  Peer peer = loop_.connect(0, proxied());
  peer.send(kHeader);
  peer.send(testkit::connect_bytes("c", {}));
  Bytes received;
  EXPECT_TRUE(loop_.run_until([&] {
    peer.poll_into(received);
    return received.size() >= 4;
  }));
  EXPECT_EQ(ended("done"), 1);
}

TEST_F(HandshakesTest, one_that_takes_too_long_is_cut) {
  Peer silent = loop_.connect(0, proxied());
  Peer half = loop_.connect(0, proxied());
  half.send("PROXY TCP4");
  EXPECT_TRUE(loop_.run_until([&] { return loop_.sockets() == 2; }));
  loop_.turn();
  loop_.clock.advance(std::chrono::seconds(4));
  loop_.turn();
  EXPECT_EQ(loop_.sockets(), 2);
  loop_.clock.advance(std::chrono::seconds(2));
  EXPECT_TRUE(loop_.run_until([&] { return loop_.sockets() == 0; }));
  EXPECT_EQ(ended("late"), 2);
}

TEST_F(HandshakesTest, one_that_is_done_in_time_is_not_cut_later) {
  Peer peer = loop_.connect(0, proxied());
  peer.send(kHeader);
  peer.send(testkit::connect_bytes("c", {}));
  Bytes received;
  EXPECT_TRUE(loop_.run_until([&] {
    peer.poll_into(received);
    return !received.empty();
  }));
  loop_.clock.advance(std::chrono::seconds(6));
  loop_.turn();
  EXPECT_EQ(ended("late"), 0);
  EXPECT_EQ(loop_.sockets(), 1);
}

TEST_F(HandshakesTest, bytes_that_are_no_header_close_the_connection) {
  Peer peer = loop_.connect(0, proxied());
  peer.send("GET / HTTP/1.1\r\n\r\n");
  EXPECT_TRUE(loop_.run_until([&] { return ended("failed") == 1; }));
  EXPECT_EQ(loop_.metric("godwit_network_layer_failures_total", "proxy"), 1);
  peer.shutdown_write();
  EXPECT_TRUE(loop_.run_until([&] { return loop_.sockets() == 0; }));
}

TEST_F(HandshakesTest, one_too_many_cuts_the_oldest_and_not_those_that_said_nothing) {
  Peer silent = loop_.connect(0, proxied());
  std::vector<Peer> halves;
  for (int i = 0; i < 4; ++i) {
    halves.push_back(loop_.connect(0, proxied()));
    halves.back().send("PROXY");
    const std::int64_t seen = (i + 1) * 5L;
    EXPECT_TRUE(loop_.run_until(
        [&] { return loop_.metric("godwit_network_received_bytes_total") == seen; }));
  }
  EXPECT_TRUE(loop_.run_until([&] { return loop_.sockets() == 4; }));
  EXPECT_EQ(ended("crowded_out"), 1);
  EXPECT_TRUE(halves[0].at_end() || halves[0].was_reset());
  halves[3].send(kHeader.substr(5));
  EXPECT_TRUE(loop_.run_until([&] { return ended("done") == 1; }));
}

// A turn that spent a second on signatures would delay every message by a second.
TEST_F(HandshakesTest, a_storm_is_spread_over_turns_in_the_order_of_its_coming) {
  std::vector<Peer> peers = storm(3, std::chrono::microseconds(700));
  // Two steps of 700 µs exceed the millisecond of a turn.
  const std::int64_t before = loop_.metric("godwit_network_received_bytes_total");
  EXPECT_TRUE(loop_.run_until(
      [&] { return loop_.metric("godwit_network_received_bytes_total") > before; }));
  EXPECT_EQ(loop_.metric("godwit_network_received_bytes_total"), before + 2);
  loop_.turn();
  EXPECT_EQ(loop_.metric("godwit_network_received_bytes_total"), before + 3);
  for (Peer& peer : peers) {
    peer.send("y");
  }
  EXPECT_TRUE(loop_.run_until([&] { return ended("done") == 3; }));
}

// Otherwise each handshake would wait behind all new ones until its deadline, and none would
// finish.
TEST_F(HandshakesTest, those_that_have_begun_are_served_before_those_that_come) {
  std::vector<Peer> peers = storm(6, std::chrono::milliseconds(2));
  const std::int64_t before = loop_.metric("godwit_network_received_bytes_total");
  EXPECT_TRUE(loop_.run_until(
      [&] { return loop_.metric("godwit_network_received_bytes_total") > before; }));
  peers.front().send("y");
  EXPECT_TRUE(loop_.run_until([&] { return ended("done") == 1; }));
  EXPECT_LT(loop_.metric("godwit_network_received_bytes_total"), before + 7);
}

// Twelve turns of one second each are far beyond the deadline of five seconds.
TEST_F(HandshakesTest, the_deadline_of_one_that_had_to_wait_counts_from_its_turn) {
  std::vector<Peer> peers = storm(12, std::chrono::seconds(1));
  for (std::size_t number = 0; number < peers.size(); ++number) {
    Bytes received;
    ASSERT_TRUE(loop_.run_until([&] {
      peers[number].poll_into(received);
      return !received.empty();
    })) << number;
    peers[number].send("y");
  }
  EXPECT_TRUE(loop_.run_until([&] { return ended("done") == 12; }));
  EXPECT_EQ(ended("late"), 0);
}

TEST_F(HandshakesTest, one_whose_client_has_hung_up_while_it_waited_costs_nothing) {
  std::vector<Peer> peers = storm(3, std::chrono::milliseconds(2));
  EXPECT_TRUE(
      loop_.run_until([&] { return loop_.metric("godwit_network_handshakes_waiting") == 2; }));
  peers.back().shutdown_write();
  EXPECT_TRUE(loop_.run_until([&] { return ended("abandoned") == 1; }));
  EXPECT_EQ(loop_.metric("godwit_network_received_bytes_total"), 2);
}

}  // namespace
}  // namespace godwit::net::test
