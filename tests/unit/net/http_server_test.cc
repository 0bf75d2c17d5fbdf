#include "broker/net/server/http_server.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <atomic>
#include <future>
#include <memory>
#include <semaphore>
#include <string>
#include <vector>

#include "tests/unit/net/loopback.h"

namespace godwit::net::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr const char* kGet = "GET /page HTTP/1.1\r\nHost: a\r\n\r\n";
constexpr const char* kProbe = "GET /livez HTTP/1.1\r\nHost: a\r\n\r\n";
constexpr const char* kGetAndClose = "GET /page HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";

// Takes bodies of up to 100,000 bytes, and answers only the requests to /api/now.
class HoldingService final : public http::Service {
 public:
  Result<std::size_t, http::Response> screen(const http::Head& /*head*/,
                                             const http::Peer& /*peer*/) override {
    return 100'000;
  }
  http::Response refuse(const http::Refusal& refusal) override {
    return {refusal.status, "text/plain", ""};
  }
  void serve(http::Request request, const http::Peer& /*peer*/,
             std::function<void(http::Response)> reply) override {
    if (request.target == "/api/now") {
      return reply({200, "text/plain", ""});
    }
    held.release();
  }

  std::counting_semaphore<> held{0};
};

std::string post(std::string_view path, std::size_t bytes) {
  return "POST " + std::string(path) +
         " HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: " + std::to_string(bytes) +
         "\r\n\r\n" + std::string(bytes, 'x');
}

class HttpServerTest : public testing::Test {
 protected:
  void start(const HttpServerSettings& settings = {}) {
    server_ = std::make_unique<HttpServer>(
        settings, service_,
        [this](const http::Request& request) {
          pages_before_probe_ = request.target == "/livez" ? pages_ : pages_before_probe_.load();
          ++pages_;
          return http::Response{200, "text/plain", request.method + ' ' + request.target};
        },
        metrics_);
    const auto address = server_->listen("127.0.0.1", 0);
    ASSERT_TRUE(address) << address.error().text;
    port_ = static_cast<std::uint16_t>(std::stoi(address->substr(address->find(':') + 1)));
    server_->delegate("/api/", holding_);
    server_->start();
    service_.start();
  }
  void TearDown() override { service_.stop(); }

  // Holds the service thread, so that it finds all requests at once, and counts pages anew.
  void hold_until(std::promise<void>& are_sent) {
    service_.post([this, sent = are_sent.get_future().share()] {
      pages_ = 0;
      holding_.held.release();
      sent.wait();
    });
    holding_.held.acquire();
  }
  [[nodiscard]] Peer connect() const { return connect_to("127.0.0.1", port_); }
  // Returns the response to one request on a connection of its own.
  [[nodiscard]] std::string answer_to(std::string_view request) const {
    Peer client = connect();
    client.send(request);
    return client.receive_text_until_end();
  }

  HoldingService holding_;
  int pages_ = 0;  // The service thread counts them.
  std::atomic<int> pages_before_probe_ = 0;
  MetricSheet metrics_;
  ServiceThread service_;
  std::unique_ptr<HttpServer> server_;
  std::uint16_t port_ = 0;
};

bool contains(const std::string& text, std::string_view part) { return text.contains(part); }

TEST_F(HttpServerTest, answers_and_closes_when_asked_to) {
  start();
  const std::string answer = answer_to(kGetAndClose);
  EXPECT_TRUE(answer.starts_with("HTTP/1.1 200 OK\r\n")) << answer;
  EXPECT_TRUE(answer.ends_with("\r\n\r\nGET /page")) << answer;
}

TEST_F(HttpServerTest, head_has_no_body) {
  start();
  const std::string answer =
      answer_to("HEAD /page HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  EXPECT_TRUE(contains(answer, "Content-Length: 10\r\n")) << answer;
  EXPECT_TRUE(answer.ends_with("\r\n\r\n")) << answer;
}

TEST_F(HttpServerTest, serves_several_requests_on_one_connection) {
  start();
  Peer client = connect();
  const std::string once = answer_to(kGet + std::string(kGetAndClose));
  // The first answer of a connection that stays open has no "Connection: close".
  const std::size_t length = once.find("GET /page") + std::string_view("GET /page").size();
  const std::size_t date = once.find("GMT");  // The rest of an answer is the same in each second.
  for (int i = 0; i < 3; ++i) {
    client.send(kGet);
    EXPECT_EQ(as_text(client.receive(length)).substr(date), once.substr(date, length - date));
  }
}

TEST_F(HttpServerTest, a_request_may_come_in_pieces) {
  start();
  Peer client = connect();
  for (const char c : std::string_view(kGetAndClose)) {
    client.send({&c, 1});
  }
  EXPECT_TRUE(client.receive_text_until_end().starts_with("HTTP/1.1 200 "));
}

TEST_F(HttpServerTest, refusals_are_answered_and_close_the_connection) {
  start();
  EXPECT_TRUE(answer_to("nonsense\r\n\r\n").starts_with("HTTP/1.1 400 "));
  const std::string post =
      answer_to("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello");
  EXPECT_TRUE(post.starts_with("HTTP/1.1 405 ")) << post;
  EXPECT_TRUE(contains(post, "Allow: GET, HEAD\r\n"));
}

TEST_F(HttpServerTest, an_endless_header_is_refused_and_the_answer_arrives) {
  start();
  // The client sends more than the server reads before it refuses. A reset must not lose the
  // response.
  const std::string answer =
      answer_to("GET / HTTP/1.1\r\nX: " + std::string(std::size_t{20} << 10U, 'x'));
  EXPECT_TRUE(answer.starts_with("HTTP/1.1 431 ")) << answer;
}

TEST_F(HttpServerTest, an_idle_connection_is_closed) {
  start({.idle_deadline = milliseconds(20)});
  EXPECT_TRUE(connect().at_end());
}

TEST_F(HttpServerTest, an_unfinished_request_is_closed) {
  start({.idle_deadline = seconds(60), .request_deadline = milliseconds(20)});
  Peer client = connect();
  client.send("GET / HT");
  EXPECT_TRUE(client.receive_text_until_end().empty());
}

TEST_F(HttpServerTest, a_connection_beyond_the_bound_replaces_the_one_that_has_waited_longest) {
  start({.connections_max = 2});
  Peer first = connect();
  first.send(kGet);
  static_cast<void>(first.receive_some());
  Peer second = connect();
  second.send(kGet);
  static_cast<void>(second.receive_some());
  Peer third = connect();
  EXPECT_TRUE(first.at_end());
  for (Peer* one : {&second, &third}) {
    one->send(kGetAndClose);
    EXPECT_TRUE(one->receive_text_until_end().starts_with("HTTP/1.1 200 "));
  }
}

TEST_F(HttpServerTest, the_host_with_most_connections_gives_way_first) {
  start({.connections_max = 3});
  Peer prober = unconnected_socket();
  sockaddr_in from{.sin_family = AF_INET,
                   .sin_port = 0,
                   .sin_addr = {htonl(INADDR_LOOPBACK + 1)},
                   .sin_zero = {}};
  ASSERT_EQ(::bind(prober.descriptor(), reinterpret_cast<sockaddr*>(&from), sizeof(from)), 0);
  test::connect(prober, port_);
  std::vector<Peer> flood;
  for (int count = 0; count < 10; ++count) {
    flood.push_back(connect());
  }
  EXPECT_TRUE(flood[7].at_end());
  prober.send(kGetAndClose);
  EXPECT_TRUE(prober.receive_text_until_end().starts_with("HTTP/1.1 200 "));
}

TEST_F(HttpServerTest, requests_that_wait_for_the_service_leave_room_for_a_probe) {
  start({.connections_max = 4});
  std::vector<Peer> waiting;
  for (int count = 0; count < 3; ++count) {
    waiting.emplace_back(connect()).send(post("/api/never", 0));
    holding_.held.acquire();
  }
  EXPECT_TRUE(answer_to(post("/api/never", 0)).starts_with("HTTP/1.1 503 "));
  EXPECT_TRUE(answer_to(kGetAndClose).starts_with("HTTP/1.1 200 "));
}

TEST_F(HttpServerTest, a_probe_gets_in_beside_the_only_connection) {
  start({.connections_max = 1});
  Peer waiting = connect();
  waiting.send(post("/api/never", 0));
  holding_.held.acquire();
  EXPECT_TRUE(answer_to(kGetAndClose).starts_with("HTTP/1.1 200 "));
}

TEST_F(HttpServerTest, bodies_share_a_budget_that_short_ones_pass) {
  start({.bodies_bytes_max = 100'000});
  for (int count = 0; count < 3; ++count) {
    EXPECT_TRUE(answer_to(post("/api/now", 90'000)).starts_with("HTTP/1.1 200 "));
  }
  Peer waiting = connect();
  waiting.send(post("/api/never", 100'000));
  holding_.held.acquire();
  EXPECT_TRUE(answer_to(post("/api/now", 20'000)).starts_with("HTTP/1.1 503 "));
  EXPECT_TRUE(answer_to(post("/api/now", 1'000)).starts_with("HTTP/1.1 200 "));
}

TEST_F(HttpServerTest, a_probe_does_not_wait_for_all_pages_that_were_asked_for_before) {
  constexpr int kClients = 50;
  start();
  std::vector<Peer> clients;
  for (int count = 0; count <= kClients; ++count) {
    clients.emplace_back(connect()).send(kGet);
    static_cast<void>(clients.back().receive_some());
  }
  std::promise<void> are_sent;
  hold_until(are_sent);
  for (Peer& client : clients) {
    client.send(&client == &clients.back() ? kProbe : kGet);
  }
  are_sent.set_value();
  for (Peer& client : clients) {
    EXPECT_TRUE(as_text(client.receive_some()).starts_with("HTTP/1.1 200 "));
  }
  EXPECT_LE(pages_before_probe_, 3);
}

TEST_F(HttpServerTest, a_probe_does_not_wait_for_a_page_for_each_connection_before_it) {
  start();
  Peer reader = connect();
  std::promise<void> are_sent;
  hold_until(are_sent);
  std::string pages;
  for (int count = 0; count < 200; ++count) {
    pages += kGet;
  }
  reader.send(pages);
  std::vector<Peer> idle;
  for (int count = 0; count < 90; ++count) {
    idle.push_back(connect());
  }
  Peer prober = connect();
  prober.send(kProbe);
  are_sent.set_value();
  EXPECT_TRUE(as_text(prober.receive_some()).starts_with("HTTP/1.1 200 "));
  EXPECT_LE(pages_before_probe_, 8);
}

TEST_F(HttpServerTest, an_idle_connection_gives_way_before_an_older_one_that_sends_a_body) {
  start({.connections_max = 2});
  Peer busy = connect();
  Peer idle = connect();
  idle.send(kGet);
  static_cast<void>(idle.receive_some());
  busy.send(
      "POST /api/now HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
  static_cast<void>(busy.receive_some());
  EXPECT_TRUE(answer_to(kGetAndClose).starts_with("HTTP/1.1 200 "));
  busy.send("x");
  EXPECT_TRUE(as_text(busy.receive_some()).starts_with("HTTP/1.1 200 "));
}

TEST_F(HttpServerTest, stopping_cuts_open_connections) {
  start();
  Peer client = connect();
  client.send(kGet);
  static_cast<void>(client.receive_some());
  service_.stop();
  EXPECT_TRUE(client.at_end());
}

TEST_F(HttpServerTest, an_address_in_use_is_an_error_with_the_address) {
  start();
  HttpServer other({}, service_, [](const http::Request&) { return http::Response{}; }, metrics_);
  const auto address = other.listen("127.0.0.1", port_);
  ASSERT_FALSE(address);
  EXPECT_TRUE(contains(address.error().text, "127.0.0.1:" + std::to_string(port_)));
  EXPECT_FALSE(address.error().no_such_address);
}

}  // namespace
}  // namespace godwit::net::test
