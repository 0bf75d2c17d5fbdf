// The server of these tests is a socket on the loopback, whose bytes the test writes.
#include "broker/net/client/http_client.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <atomic>
#include <future>
#include <string>

#include "tests/unit/net/loopback.h"

namespace godwit::net::test {
namespace {

class HttpGetTest : public testing::Test, private Clock {
 protected:
  static constexpr Instant kDeadline{std::chrono::seconds(20)};

  void SetUp() override {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof(address);
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    ASSERT_EQ(::bind(listener_.descriptor(), generic, size), 0);
    ASSERT_EQ(::getsockname(listener_.descriptor(), generic, &size), 0);
    server_.port = ntohs(address.sin_port);
  }

  [[nodiscard]] Result<std::string> get() const {
    return http_get(server_, "/page", *this, kDeadline);
  }
  // Starts the call, and returns the server's end when the request has arrived.
  Peer accept_request() {
    EXPECT_EQ(::listen(listener_.descriptor(), 1), 0);
    result_ = std::async(std::launch::async, [this] { return get(); });
    pollfd waiting{listener_.descriptor(), POLLIN, 0};
    EXPECT_EQ(::poll(&waiting, 1, 10'000), 1);
    Peer peer(
        OwnedSocket(::accept4(listener_.descriptor(), nullptr, nullptr, SOCK_CLOEXEC), nullptr));
    const std::string request = "GET /page HTTP/1.0\r\nHost: " + address_text(server_) + "\r\n\r\n";
    EXPECT_EQ(as_text(peer.receive(request.size())), request);
    return peer;
  }
  // Returns the body, or the error without the part that names the server.
  std::string outcome() {
    const Result<std::string> result = result_.get();
    const std::string beginning = "cannot get /page from " + address_text(server_);
    if (result) {
      return *result;
    }
    EXPECT_TRUE(result.error().text.starts_with(beginning)) << result.error().text;
    return result.error().text.substr(beginning.size());
  }
  std::string outcome_of(std::string_view response) {
    accept_request().send(response);
    return outcome();
  }

  std::atomic<Instant> now_{};
  ServerAddress server_{.host = "127.0.0.1"};

 private:
  [[nodiscard]] Instant now() const override { return now_; }

  OwnedSocket listener_{::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), nullptr};
  std::future<Result<std::string>> result_;
};

TEST_F(HttpGetTest, returns_the_body_of_a_page_of_any_allowed_length) {
  const std::string head = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n\r\n";
  EXPECT_EQ(outcome_of(head), "");
  EXPECT_EQ(outcome_of(head + "a\r\n\r\nb"), "a\r\n\r\nb");
  EXPECT_EQ(outcome_of(head + std::string(kPageBytesMax - head.size(), 'x')).size(),
            kPageBytesMax - head.size());
}

TEST_F(HttpGetTest, refuses_a_response_that_is_too_long) {
  EXPECT_EQ(outcome_of(std::string(kPageBytesMax + 1, 'x')), ": its answer is too long");
}

TEST_F(HttpGetTest, refuses_any_other_status) {
  for (const char* response : {"HTTP/1.1 404 Not Found\r\n\r\n", "HTTP/1.0 2000 OK\r\n\r\n"}) {
    EXPECT_EQ(outcome_of(response), ": it does not have that page") << response;
  }
}

TEST_F(HttpGetTest, refuses_what_is_not_http) {
  for (const char* response : {"", "SSH-2.0\r\n\r\n", "HTTP/1.\r\n\r\n", "HTTP/1.1 200 OK\r\n"}) {
    EXPECT_EQ(outcome_of(response), ": it does not answer in HTTP") << response;
  }
}

TEST_F(HttpGetTest, gives_up_on_a_server_that_drips_past_the_deadline) {
  Peer peer = accept_request();
  now_ = kDeadline;
  static_cast<void>(::send(peer.descriptor(), "H", 1, MSG_NOSIGNAL));
  EXPECT_EQ(outcome(), ": it does not answer in time");
}

TEST_F(HttpGetTest, takes_no_part_of_a_page_from_a_connection_that_is_reset) {
  Peer peer = accept_request();
  peer.send("HTTP/1.1 200 OK\r\n\r\nhalf");
  peer.reset();
  EXPECT_EQ(outcome(), ": Connection reset by peer");
}

TEST_F(HttpGetTest, names_a_server_that_does_not_listen) {
  EXPECT_EQ(get().error().text,
            "cannot connect to " + address_text(server_) + ": Connection refused");
}

TEST_F(HttpGetTest, takes_a_body_only_if_it_has_the_announced_length) {
  const auto with = [&](const std::string& fields) {
    return outcome_of("HTTP/1.1 200 OK\r\n" + fields + "\r\n\r\nfour");
  };
  EXPECT_EQ(with("Content-Length: 4"), "four");
  EXPECT_EQ(with("content-length: 5"), ": its answer is cut off after 4 of 5 bytes");
  for (const char* length :
       {"3", "", "-4", "4x", "99999999999999999999", "4\r\nContent-Length: 3"}) {
    EXPECT_EQ(with(std::string("Content-Length: ") + length),
              ": its answer has a wrong Content-Length")
        << length;
  }
  EXPECT_EQ(with("Content-Length : 5"), ": it does not answer in HTTP");
  EXPECT_EQ(with("Transfer-Encoding: chunked"),
            ": its answer has a Transfer-Encoding, which was not asked for");
}

}  // namespace
}  // namespace godwit::net::test
