// These tests run the HTTP door on real sockets, with a clock that the test moves.
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <random>
#include <string>

#include "broker/gateway/http/limits.h"
#include "tests/unit/net/http_peer.h"

namespace godwit::net::test {
namespace {

constexpr std::string_view kChunked = "Transfer-Encoding: chunked\r\n";

class HttpDoor : public testing::Test {
 public:
  void pass(Duration time) {
    for (; time > Duration::zero(); time -= door::Limits::kSweep) {
      loop.clock.advance(door::Limits::kSweep);
      loop.turn();
    }
  }
  bool reaches(std::string_view metric, std::int64_t value) {
    return loop.run_until([&] { return loop.metric(metric) == value; });
  }
  // Whatever a test has done, nothing stays once its peers have gone.
  void TearDown() override {
    EXPECT_TRUE(loop.run_until([&] {
      loop.clock.advance(door::Limits::kIdleClient);
      return loop.front(0).connection_count() == 0;
    }));
    EXPECT_TRUE(reaches("godwit_door_connections", 0));
    EXPECT_EQ(loop.metric("godwit_door_held_bytes"), 0);
  }

  BrokerLoop loop{
      {.limits = {.codec = {.maximum_packet_size = 1U << 20U}}, .memory_budget_bytes = 8U << 20U}};
};

TEST_F(HttpDoor, a_request_in_single_bytes_and_chunks_is_one_message) {
  HttpPeer peer(loop);
  for (const char byte : door_head("PUT /v1/topics/a%20b", kChunked) +
                             "2;x=y\r\nhe\r\n3\r\nllo\r\n0\r\nT: t\r\n\r\n") {
    peer.send({&byte, 1});
  }
  ASSERT_TRUE(peer.sees("200 OK"));
  peer.send(door_head("GET /v1/topics/a%20b"));
  EXPECT_TRUE(peer.sees("\r\n\r\nhello"));
}

TEST_F(HttpDoor, pipelined_requests_are_answered_in_order) {
  HttpPeer peer(loop, door_head("GET /nothing") + door_request("PUT /v1/topics/t", "v") + "\r\n" +
                          door_head("GET /v1/topics/t") + door_head("DELETE /v1/topics/t") +
                          door_head("GET /v1/topics/t"));
  for (const char* answer :
       {"no_route", R"({"acknowledged":true})", "\r\n\r\nv", "204 No", "no_value"}) {
    ASSERT_TRUE(peer.sees(answer));
  }
}

TEST_F(HttpDoor, an_unclear_end_of_the_body_ends_the_connection) {
  const std::string_view post = "POST /v1/topics/t";
  const std::string chunked = door_head(post, kChunked);
  std::string many_extensions = chunked;
  for (int chunk = 0; chunk < 300; ++chunk) {
    many_extensions += "1;abcd\r\nx\r\n";
  }
  for (const std::string& request :
       {door_head(post, "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n"),
        door_head(post, "Content-Length: 1\r\nContent-Length: 1\r\n"),
        door_head(post, "Transfer-Encoding: gzip, chunked\r\n"),
        chunked + "1;" + std::string(2'000, 'e'), many_extensions, chunked + "1\nx\r\n",
        chunked + "1\r\nxy\r\n", chunked + "-1\r\n", chunked + "0x1\r\n",
        chunked + "10000000000000000\r\n", std::string("\x16\x03")}) {
    HttpPeer peer(loop, request);
    EXPECT_TRUE(peer.sees("400 Bad Request\r\n") && peer.sees("\r\nConnection: close")) << request;
  }
  EXPECT_EQ(loop.metric("godwit_publish_received_total"), 0);
}

TEST_F(HttpDoor, a_body_is_not_read_before_its_login) {
  loop.authentication.hold = true;
  HttpPeer peer(loop, door_head("POST /v1/topics/t", "Content-Length: 9001\r\n") + "x");
  ASSERT_TRUE(reaches("godwit_door_held_bytes", 1));
  peer.send(std::string(9'000, 'x'));
  pass(door::Limits::kSweep);
  EXPECT_EQ(loop.metric("godwit_door_held_bytes"), 1);
  loop.authentication.answer_all();
  EXPECT_TRUE(peer.sees("200 OK"));
}

TEST_F(HttpDoor, a_hang_up_withdraws_the_login) {
  loop.authentication.hold = true;
  {
    const HttpPeer peer(loop, door_head("GET /v1/topics/t"));
    ASSERT_TRUE(loop.run_until([&] { return loop.authentication.waiting() == 1; }));
  }
  EXPECT_TRUE(loop.run_until([&] { return loop.authentication.waiting() == 0; }));
}

TEST_F(HttpDoor, a_login_is_checked_once_in_five_minutes) {
  const std::string post = door_request("POST /v1/topics/t", "x");
  for (int minute_halves = 0; minute_halves < 10; ++minute_halves) {
    ASSERT_TRUE(HttpPeer(loop, post).sees("200 OK"));
    loop.authentication.hold = true;
    pass(door::Limits::kLogin / 10);
  }
  HttpPeer peer(loop, post);
  ASSERT_TRUE(loop.run_until([&] { return loop.authentication.waiting() == 1; }));
  pass(door::Limits::kAnswer);
  EXPECT_TRUE(peer.sees("503 Service Unavailable"));
}

TEST_F(HttpDoor, a_byte_a_second_is_too_slow) {
  const std::string head = door_head("POST /v1/topics/t", "Content-Length: 3000\r\n");
  HttpPeer slow_head(loop, "GET /");
  HttpPeer slow_body(loop, head);
  HttpPeer steady(loop, head);
  for (int second = 0; second < 15; ++second) {
    slow_head.send(second < 10 ? "x" : "");
    slow_body.send(second < 10 ? "x" : "");
    steady.send(std::string(200, 'x'));
    pass(std::chrono::seconds(1));
  }
  EXPECT_TRUE(slow_head.sees("408 Request Timeout"));
  EXPECT_TRUE(slow_body.sees("408 Request Timeout"));
  EXPECT_TRUE(steady.sees("200 OK"));
}

TEST_F(HttpDoor, unfinished_bodies_share_a_budget) {
  const std::string most =
      door_head("POST /v1/topics/t", "Content-Length: 1000001\r\n") + std::string(1'000'000, 'x');
  HttpPeer first(loop, most);
  const HttpPeer second(loop, most);
  ASSERT_TRUE(reaches("godwit_door_held_bytes", 2'000'000));
  EXPECT_TRUE(HttpPeer(loop, most).sees("429 Too Many Requests\r\nRetry-After: 1"));
  first.send("x");
  EXPECT_TRUE(first.sees("200 OK"));
}

TEST_F(HttpDoor, an_idle_stream_has_heartbeats_and_outlives_all_timeouts) {
  HttpPeer stream(loop, door_head("GET /v1/events?filter=a+b/+"));
  ASSERT_TRUE(stream.sees("retry: 2000\n\n"));
  pass(door::Limits::kHeartbeat);
  ASSERT_TRUE(stream.sees(":\n\n"));
  pass(2 * door::Limits::kLogin);
  LoopClient publisher(loop, "publisher");
  publisher.publish("a b/\r\n", "\n\nevent: x");
  EXPECT_TRUE(
      stream.sees("id: 1\nevent: message\ndata: "
                  R"({"topic":"a b/\r\n","qos":0,"retain":false,"payload":"\n\nevent: x"})"
                  "\n\n"));
}

TEST_F(HttpDoor, a_stream_that_nobody_reads_is_bounded_and_then_closed) {
  HttpPeer stream(loop, door_head("GET /v1/events?filter=t"), 4'096);
  ASSERT_TRUE(stream.sees("retry:"));
  LoopClient publisher(loop, "publisher");
  for (int count = 0; count < 400; ++count) {
    publisher.publish("t", std::string(10'000, 'x'));
  }
  ASSERT_TRUE(reaches("godwit_publish_received_total", 400));
  EXPECT_LT(loop.front(0).output_bytes(), 1'200'000U);
  pass(3 * door::Limits::kUnread);
  EXPECT_EQ(loop.metric("godwit_door_unread_total"), 1);
}

TEST_F(HttpDoor, a_stream_that_was_backed_up_goes_on) {
  HttpPeer stream(loop, door_head("GET /v1/events?filter=t"), 32'768);
  ASSERT_TRUE(stream.sees("retry:"));
  LoopClient publisher(loop, "publisher");
  for (int count = 0; count < 50; ++count) {
    publisher.publish("t", std::string(10'000, 'x'));
  }
  ASSERT_TRUE(reaches("godwit_publish_received_total", 50));
  EXPECT_GT(loop.front(0).output_bytes(), 2 * door::Limits::kUnsentBytes);
  EXPECT_TRUE(stream.sees("id: 50\n"));
}

TEST_F(HttpDoor, a_batch_is_acknowledged_once_even_if_the_next_is_alike) {
  const std::string fetch = "POST /v1/queues/q?filter=t&max=1&wait=20";
  HttpPeer peer(loop, door_head(fetch));
  pass(std::chrono::seconds(19));
  EXPECT_EQ(peer.unread(), "");
  pass(std::chrono::seconds(3));
  ASSERT_TRUE(peer.sees(R"({"created":true,"acknowledged":false,"ack":"","messages":[]})"));
  const std::string post = door_request("POST /v1/topics/t", "same");
  peer.send(post + post + door_head(fetch));
  const std::string first = peer.batch_name();
  pass(door::Limits::kIdleClient + 2 * door::Limits::kSweep);
  ASSERT_EQ(loop.front(0).connection_count(), 1U);

  peer.send(door_head(fetch + "&ack=" + first));
  ASSERT_TRUE(peer.sees(R"("created":false,"acknowledged":true)"));
  const std::string second = peer.batch_name();
  EXPECT_NE(second, first);
  peer.send(door_head(fetch + "&ack=" + first));
  ASSERT_TRUE(peer.sees(R"("acknowledged":false)"));
  EXPECT_EQ(peer.batch_name(), second);
}

TEST_F(HttpDoor, the_name_of_a_batch_fits_no_other_queue_and_no_later_one) {
  HttpPeer peer(loop);
  std::string name;
  for (const std::string queue : {"/v1/queues/q", "/v1/queues/q", "/v1/queues/other"}) {
    peer.send(door_head("POST " + queue + "?filter=t") + door_request("POST /v1/topics/t", "same"));
    ASSERT_TRUE(peer.sees(R"({"acknowledged":true})"));
    peer.send(door_head(("POST " + queue).append("?filter=t&ack=").append(name)));
    name = peer.batch_name();
    EXPECT_TRUE(name.starts_with("1-")) << queue;
    peer.send(door_head("DELETE " + queue));
    ASSERT_TRUE(peer.sees("204 No Content"));
  }
}

TEST_F(HttpDoor, clients_that_wait_for_later_requests_are_bounded) {
  HttpPeer peer(loop);
  for (std::size_t blanks = 1; blanks < door::Limits::kSharedClients + 10; ++blanks) {
    peer.send(door_head("POST /v1/topics/t",
                        "Authorization: Basic" + std::string(blanks, ' ') + "YTpi\r\n"));
    ASSERT_TRUE(peer.sees("200 OK"));
  }
  pass(2 * door::Limits::kSweep);
  EXPECT_EQ(loop.front(0).connection_count(), door::Limits::kSharedClients + 1);
}

TEST_F(HttpDoor, a_key_is_one_message_also_after_a_100_and_in_chunks) {
  HttpPeer stream(loop, door_head("GET /v1/events?filter=t"));
  ASSERT_TRUE(stream.sees("retry"));
  HttpPeer peer(loop,
                door_head("POST /v1/topics/t",
                          "Idempotency-Key: k\r\nExpect: 100-continue\r\nContent-Length: 1\r\n"));
  ASSERT_TRUE(peer.sees("100 Continue\r\n\r\n"));
  peer.send("x");
  ASSERT_TRUE(loop.run_until([&] { return !peer.unread().empty(); }));
  EXPECT_TRUE(peer.unread().starts_with("HTTP/1.1 200 OK"));
  ASSERT_TRUE(peer.sees("true}"));
  peer.send(door_head("POST /v1/topics/t", "Idempotency-Key: k\r\n" + std::string(kChunked)) +
            "1\r\nx\r\n0\r\n\r\n");
  ASSERT_TRUE(peer.sees("200 OK"));
  peer.send(door_request("POST /v1/topics/t", "last"));
  EXPECT_TRUE(stream.sees(R"("payload":"x")"));
  EXPECT_TRUE(
      stream.sees("id: 2\nevent: message\n"
                  R"(data: {"topic":"t","qos":0,"retain":false,"payload":"last")"));
}

TEST_F(HttpDoor, keys_are_bounded_by_the_budget_and_by_time) {
  HttpPeer peer(loop);
  const auto publish = [](HttpPeer& by, std::size_t key) {
    by.send(door_head("POST /v1/topics/t", "Idempotency-Key: " + std::to_string(key) + "\r\n"));
  };
  constexpr std::size_t kKeys =
      (8U << 20U) / door::Limits::kBudgetDivisor / door::Limits::kKeyBytes;
  for (std::size_t key = 0; key < kKeys; ++key) {
    publish(peer, key);
    ASSERT_TRUE(peer.sees("200 OK"));
  }
  publish(peer, kKeys);
  ASSERT_TRUE(peer.sees("429 Too Many"));
  peer.send(door_request("POST /v1/topics/t", "without a key"));
  ASSERT_TRUE(peer.sees("200 OK"));
  pass(door::Limits::kKeyTime / kKeys + door::Limits::kSweep);
  publish(peer, kKeys);
  EXPECT_TRUE(peer.sees("200 OK"));
}

TEST(HttpDoorAlone, says_that_it_keeps_a_key_only_as_long_as_a_session) {
  BrokerLoop loop({.limits = {.session_expiry_seconds_max = 599}});
  EXPECT_TRUE(HttpPeer(loop, door_head("POST /v1/topics/t", "Idempotency-Key: k\r\n"))
                  .sees("Godwit-Key-Seconds: 599\r\n"));
}

TEST(HttpDoorAlone, may_be_destroyed_while_a_queue_has_its_client) {
  BrokerLoop loop;
  EXPECT_TRUE(HttpPeer(loop, door_head("POST /v1/queues/q?filter=t")).sees("200 OK"));
}

TEST_F(HttpDoor, a_stop_ends_streams_with_the_reason) {
  {
    HttpPeer stream(loop, door_head("GET /v1/events?filter=t"));
    ASSERT_TRUE(stream.sees("retry:"));
    loop.thread(0).begin_stop();
    EXPECT_TRUE(stream.sees("event: end\n"));
    EXPECT_TRUE(stream.sees("server_shutting_down"));
  }
  EXPECT_TRUE(loop.run_until([&] { return loop.ended(); }));
}

TEST_F(HttpDoor, peers_that_hang_up_at_any_moment_leave_nothing) {
  const std::array requests{door_request("POST /v1/topics/t", "e"),
                            door_request("PUT /v1/topics/t?qos=0", "v"),
                            door_head("GET /v1/topics/t"),
                            door_head("DELETE /v1/topics/t"),
                            door_head("GET /v1/events?filter=%23&qos=1"),
                            door_head("HEAD /v1/events?filter=t"),
                            door_head("POST /v1/queues/q?filter=t&wait=5"),
                            door_head("POST /v1/queues/q?filter=u&sessionExpiry=9"),
                            door_head("DELETE /v1/queues/q"),
                            door_head("POST /v1/topics/t", kChunked),
                            std::string("0\r\n\r\n")};
  std::mt19937 random(1);
  std::array<std::optional<Peer>, 6> peers;
  for (int step = 0; step < 6'000; ++step) {
    std::optional<Peer>& peer = peers[random() % peers.size()];
    if (!peer || random() % 4 == 0) {
      peer.emplace(loop.connect_to_door());
    }
    const std::string& request = requests[random() % requests.size()];
    // The door may have closed the connection.
    ::send(peer->descriptor(), request.data(), request.size(), MSG_NOSIGNAL);
    loop.authentication.hold = random() % 4 == 0;
    loop.clock.advance(std::chrono::seconds(random() % 50 == 0 ? 11 : 0));
    if (random() % 2 == 0) {
      loop.authentication.answer_all();
      loop.turn();
    }
  }
  EXPECT_GT(loop.metric("godwit_door_refused_total", "queue_in_use"), 0);
}

}  // namespace
}  // namespace godwit::net::test
