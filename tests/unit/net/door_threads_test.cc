// These tests run the HTTP door on three threads, which get new connections in turn.
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <deque>
#include <random>
#include <string>

#include "broker/gateway/http/limits.h"
#include "tests/unit/net/http_peer.h"

namespace godwit::net::test {
namespace {

class DoorThreads : public testing::Test {
 public:
  static constexpr std::uint16_t kThreads = 3;
  static constexpr std::size_t kBudget = std::size_t{512} << 10U;

  static std::string fetch(std::size_t queue, const std::string& more = "") {
    return door_head("POST /v1/queues/q" + std::to_string(queue) + "?filter=t" + more);
  }
  static std::string keyed(std::size_t key, std::size_t length = 0) {
    return door_head("POST /v1/topics/t", "Idempotency-Key: " + std::to_string(key) +
                                              "\r\nContent-Length: " + std::to_string(length) +
                                              "\r\n");
  }
  [[nodiscard]] std::int64_t moves() const { return loop.metric("godwit_door_moves_total"); }
  std::size_t connections() {
    return loop.front(0).connection_count() + loop.front(1).connection_count() +
           loop.front(2).connection_count();
  }
  // Nothing stays once the peers have gone.
  void TearDown() override {
    EXPECT_TRUE(loop.run_until([&] {
      loop.clock.advance(door::Limits::kIdleClient);
      loop.turn();
      return connections() == 0;
    }));
    EXPECT_EQ(loop.metric("godwit_door_held_bytes"), 0);
    EXPECT_EQ(loop.metric("godwit_door_connections"), 0);
  }

  BrokerLoop loop{{.threads = kThreads,
                   .limits = {.codec = {.maximum_packet_size = 32U << 10U}},
                   .memory_budget_bytes = kBudget}};
};

TEST_F(DoorThreads, streams_stay_on_their_threads_under_ids_of_their_own) {
  std::deque<HttpPeer> streams;
  for (std::size_t thread = 0; thread < kThreads; ++thread) {
    ASSERT_TRUE(streams.emplace_back(loop, door_head("GET /v1/events?filter=t")).sees("retry:"));
    EXPECT_EQ(loop.front(thread).connection_count(), 2U);
  }
  ASSERT_TRUE(HttpPeer(loop, door_request("POST /v1/topics/t", "all")).sees("200 OK"));
  for (HttpPeer& stream : streams) {
    EXPECT_TRUE(stream.sees(R"("payload":"all")"));
  }
}

TEST_F(DoorThreads, publishes_of_one_login_share_one_client_and_are_counted_once) {
  for (std::size_t thread = 0; thread < kThreads; ++thread) {
    HttpPeer peer(loop, door_request("POST /v1/topics/t", "x") + door_head("DELETE /v1/topics/t"));
    ASSERT_TRUE(peer.sees("200 OK") && peer.sees("204 No"));
    loop.authentication.hold = true;
  }
  EXPECT_EQ(moves(), kThreads - 1);
  EXPECT_EQ(loop.metric("godwit_door_requests_total"), 2 * kThreads);
}

TEST_F(DoorThreads, a_queue_has_one_reader_whichever_threads_accept_its_requests) {
  HttpPeer older(loop, fetch(0));
  ASSERT_TRUE(older.sees(R"("created":true)"));
  loop.authentication.hold = true;
  older.send(fetch(0, "&wait=300"));
  ASSERT_TRUE(HttpPeer(loop, fetch(0)).sees(R"("created":false)"));
  EXPECT_TRUE(older.sees("409 Conflict"));
}

TEST_F(DoorThreads, the_limit_of_keys_is_that_of_the_node) {
  constexpr std::size_t kKeys = kBudget / door::Limits::kBudgetDivisor / door::Limits::kKeyBytes;
  for (std::size_t key = 0; key < kKeys + 8; ++key) {
    HttpPeer peer(loop, keyed(key));
    ASSERT_TRUE(peer.sees("HTTP/1.1 "));
    ASSERT_EQ(peer.unread().substr(0, 3), key < kKeys ? "200" : "429") << key;
  }
  EXPECT_GT(moves(), 8);
}

TEST_F(DoorThreads, the_limit_of_held_bytes_is_that_of_the_node) {
  const std::string most(30'000, 'x');
  const auto all_but_a_byte = [&](char user) {
    return door_head("POST /v1/topics/t", "Content-Length: 30001\r\nAuthorization: Basic YW" +
                                              std::string(1, user) + "6\r\n") +
           most;
  };
  // These letters complete the Base64 of "aa:", "ab:" and so on.
  constexpr std::string_view kUsers = "EIMQUYcgkosw";
  std::deque<HttpPeer> holders;
  for (const char user : kUsers.substr(0, 3)) {
    holders.emplace_back(loop, all_but_a_byte(user));
  }
  ASSERT_TRUE(loop.run_until([&] { return loop.metric("godwit_door_held_bytes") == 90'000; }));
  for (const char user : kUsers) {
    ASSERT_TRUE(HttpPeer(loop, all_but_a_byte(user)).sees("429 Too Many"));
  }
  holders.front().send("x");
  ASSERT_TRUE(holders.front().sees("200 OK"));
  EXPECT_TRUE(HttpPeer(loop, all_but_a_byte(kUsers.back()) + "x").sees("200 OK"));
}

TEST_F(DoorThreads, unsent_answers_move_with_their_connection) {
  const std::string value(25'000, 'v');
  std::string requests = door_request("PUT /v1/topics/v", value) + door_head("GET /v1/topics/v") +
                         door_head("GET /v1/topics/v");
  for (std::size_t queue = 0; queue < 8; ++queue) {
    requests += fetch(queue);
  }
  HttpPeer peer(loop, requests, 4'096);
  ASSERT_TRUE(
      loop.run_until([&] { return loop.metric("godwit_door_requests_total", "fetch") == 8; }));
  EXPECT_GT(moves(), 2);
  EXPECT_GT(
      loop.front(0).output_bytes() + loop.front(1).output_bytes() + loop.front(2).output_bytes(),
      value.size());
  ASSERT_TRUE(peer.sees('\n' + value + "HTTP") && peer.sees('\n' + value + "HTTP"));
  for (std::size_t queue = 0; queue < 8; ++queue) {
    ASSERT_TRUE(peer.sees(R"("created":true)"));
  }
}

TEST(DoorThreadsAlone, a_request_that_moves_during_the_stop_gets_the_reason) {
  BrokerLoop loop({.threads = 2});
  HttpPeer at_home(loop, door_head("POST /v1/topics/t"));
  ASSERT_TRUE(at_home.sees("200 OK"));
  const std::size_t home = loop.front(0).connection_count() > 0 ? 0 : 1;
  HttpPeer at_second(loop);
  HttpPeer at_first(loop);
  // The stream keeps its thread from ending, because its peer does not close.
  at_home.send(door_head("GET /v1/events?filter=t"));
  ASSERT_TRUE(at_home.sees("retry:"));
  loop.thread(home).begin_stop();
  ASSERT_TRUE(at_home.sees("event: end"));
  HttpPeer& late = home == 0 ? at_second : at_first;
  late.send(door_head("POST /v1/topics/t"));
  EXPECT_TRUE(late.sees("503 Service") && late.sees("server_shutting_down"));
}

TEST(DoorThreadsAlone, a_request_that_arrives_in_the_turn_of_the_stop_is_not_begun) {
  BrokerLoop loop({.threads = 2});
  HttpPeer at_home(loop, door_head("POST /v1/topics/t"));
  ASSERT_TRUE(at_home.sees("200 OK"));
  const std::size_t home = loop.front(0).connection_count() > 0 ? 0 : 1;
  HttpPeer at_second(loop);
  HttpPeer at_first(loop);
  HttpPeer& late = home == 0 ? at_second : at_first;
  const std::int64_t moves = loop.metric("godwit_door_moves_total");
  loop.thread(home).begin_stop();
  late.send_without_turn(door_head("POST /v1/topics/t"));
  for (int turn = 0; turn < 1'000 && loop.metric("godwit_door_moves_total") == moves; ++turn) {
    loop.turn(1 - home);
  }
  ASSERT_EQ(loop.metric("godwit_door_moves_total"), moves + 1);
  EXPECT_TRUE(late.sees("503 Service") && late.sees("server_shutting_down"));
  EXPECT_EQ(loop.metric("godwit_door_requests_total"), 1);
}

TEST(DoorThreadsAlone, copies_of_a_count_share_its_limit) {
  const std::vector<gateway::NodeCount> copies(2, gateway::NodeCount());
  EXPECT_TRUE(copies[0].take_one_of(1));
  EXPECT_FALSE(copies[1].take_one_of(1));
  copies[0].add(-1);
  EXPECT_TRUE(copies[1].take_one_of(1));
}

TEST_F(DoorThreads, peers_that_hang_up_around_their_moves_leave_nothing) {
  const std::array requests{door_request("POST /v1/topics/t", "e"),
                            door_head("GET /v1/topics/t"),
                            fetch(0),
                            fetch(1, "&wait=5"),
                            fetch(2),
                            door_head("DELETE /v1/queues/q0"),
                            door_head("DELETE /v1/queues/q1"),
                            keyed(1),
                            keyed(2, 9)};
  std::mt19937 random(1);
  std::array<std::optional<Peer>, 6> peers;
  for (int step = 0; step < 1'000; ++step) {
    std::optional<Peer>& peer = peers[random() % peers.size()];
    if (!peer || random() % 5 == 0) {
      peer.emplace(loop.connect_to_door());
    }
    const std::string& request = requests[random() % requests.size()];
    // The door may have closed the connection.
    ::send(peer->descriptor(), request.data(), request.size(), MSG_NOSIGNAL);
    loop.clock.advance(std::chrono::seconds(random() % 100 == 0 ? 11 : 0));
    loop.turn(random() % kThreads);
  }
  EXPECT_GT(moves(), 30);
}

}  // namespace
}  // namespace godwit::net::test
