// The server of these tests is a socket on the loopback, whose bytes the test writes.
#include "broker/net/client/http_client.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <cstdlib>
#include <future>
#include <string>

#include "tests/unit/net/loopback.h"

namespace godwit::net::test {
namespace {

class HttpClientTest : public testing::Test {
 protected:
  void SetUp() override {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof(address);
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    ASSERT_EQ(::bind(listener_.descriptor(), generic, size), 0);
    ASSERT_EQ(::getsockname(listener_.descriptor(), generic, &size), 0);
    host_ = "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  }

  [[nodiscard]] Result<std::string> get() const {
    const auto response =
        HttpClient({"http://" + host_ + "/below"}).send({"GET", "/a/../%2F"}, timeout_);
    if (!response) {
      return fail(response.error());
    }
    return response->status == 200 ? response->body : std::to_string(response->status);
  }
  [[nodiscard]] bool listens() const { return ::listen(listener_.descriptor(), 1) == 0; }
  // Starts the call, and returns the server's end when the request has arrived.
  Peer accept_request() {
    EXPECT_TRUE(listens());
    result_ = std::async(std::launch::async, [this] { return get(); });
    pollfd waiting{listener_.descriptor(), POLLIN, 0};
    EXPECT_EQ(::poll(&waiting, 1, 10'000), 1);
    Peer peer(
        OwnedSocket(::accept4(listener_.descriptor(), nullptr, nullptr, SOCK_CLOEXEC), nullptr));
    const std::string request =
        "GET /below/a/../%2F HTTP/1.1\r\nHost: " + host_ + "\r\nAccept: */*\r\n\r\n";
    EXPECT_EQ(as_text(peer.receive(request.size())), request);
    return peer;
  }
  // Returns the body, another status than 200, or the error without the part that names the server.
  std::string outcome() {
    const Result<std::string> result = result_.get();
    const std::string beginning = "http://" + host_ + "/below";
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

  Duration timeout_ = std::chrono::seconds(20);
  std::string host_;

 private:
  OwnedSocket listener_{::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), nullptr};
  std::future<Result<std::string>> result_;
};

TEST_F(HttpClientTest, returns_the_body_of_a_page_of_any_allowed_length) {
  const std::string head = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n\r\n";
  EXPECT_EQ(outcome_of(head), "");
  EXPECT_EQ(outcome_of(head + "a\r\n\r\nb"), "a\r\n\r\nb");
  EXPECT_EQ(outcome_of(head + std::string(kPageBytesMax, 'x')).size(), kPageBytesMax);
}

TEST_F(HttpClientTest, refuses_a_response_that_is_too_long) {
  EXPECT_EQ(outcome_of("HTTP/1.1 200 OK\r\n\r\n" + std::string(kPageBytesMax + 1, 'x')),
            ": its answer is too long");
}

TEST_F(HttpClientTest, follows_no_redirect) {
  EXPECT_EQ(outcome_of("HTTP/1.1 307 Elsewhere\r\nLocation: /other\r\n\r\n"), "307");
}

TEST_F(HttpClientTest, takes_no_proxy_from_the_environment) {
  // A proxy would get the whole URL as its target, which accept_request does not expect.
  ::setenv("http_proxy", ("http://" + host_).c_str(), 1);
  ::setenv("no_proxy", "", 1);
  ::unsetenv("NO_PROXY");
  EXPECT_EQ(outcome_of("HTTP/1.1 200 OK\r\n\r\ndirect"), "direct");
  ::unsetenv("http_proxy");
}

TEST_F(HttpClientTest, refuses_what_is_not_http) {
  for (const char* response : {"", "SSH-2.0\r\n\r\n", "HTTP/1.\r\n\r\n"}) {
    EXPECT_EQ(outcome_of(response), ": it does not answer in HTTP") << response;
  }
}

TEST_F(HttpClientTest, gives_up_on_a_server_that_never_answers) {
  ASSERT_TRUE(listens());
  timeout_ = std::chrono::milliseconds(20);
  EXPECT_TRUE(get().error().text.ends_with(": it does not answer in time"));
}

TEST_F(HttpClientTest, takes_no_part_of_a_page_from_a_connection_that_is_reset) {
  Peer peer = accept_request();
  peer.send("HTTP/1.1 200 OK\r\n\r\nhalf");
  peer.reset();
  EXPECT_EQ(outcome(), ": Recv failure: Connection reset by peer");
}

TEST_F(HttpClientTest, names_a_server_that_does_not_listen) {
  EXPECT_EQ(get().error().text, "http://" + host_ + "/below: cannot connect: Connection refused");
}

TEST_F(HttpClientTest, takes_a_body_only_if_it_has_the_announced_length) {
  const auto with = [&](const std::string& fields) {
    return outcome_of("HTTP/1.1 200 OK\r\n" + fields + "\r\n\r\nfour");
  };
  EXPECT_EQ(with("Content-Length: 4"), "four");
  EXPECT_EQ(with("content-length: 5"), ": its answer is cut off after 4 of 5 bytes");
  for (const char* length : {"", "-4"}) {
    EXPECT_EQ(with(std::string("Content-Length: ") + length), ": it does not answer in HTTP")
        << length;
  }
}

TEST_F(HttpClientTest, takes_chunks_only_with_their_end) {
  const std::string begun = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nfour\r\n";
  EXPECT_EQ(outcome_of(begun + "0\r\n\r\n"), "four");
  EXPECT_EQ(outcome_of(begun), ": its answer is cut off after 4 bytes");
}

}  // namespace
}  // namespace godwit::net::test
