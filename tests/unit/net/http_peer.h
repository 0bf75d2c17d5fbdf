// An HttpPeer is a client of the HTTP door of a BrokerLoop. It runs turns while it waits.
#pragma once

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <string>
#include <string_view>

#include "tests/unit/net/broker_loop.h"

namespace godwit::net::test {

inline std::string door_head(std::string_view line, std::string_view fields = "") {
  return std::string(line) + " HTTP/1.1\r\nHost: h\r\n" + std::string(fields) + "\r\n";
}

inline std::string door_request(std::string_view line, const std::string& body) {
  return door_head(line, "Content-Length: " + std::to_string(body.size()) + "\r\n") + body;
}

class HttpPeer {
 public:
  explicit HttpPeer(BrokerLoop& loop, std::string_view first = "", int buffer_bytes = 0)
      : loop_(loop), client_(loop, loop.connect_to_door(buffer_bytes)) {
    send(first);
  }

  // Returns when the broker has read the bytes, or has stopped reading.
  void send(std::string_view text) {
    client_.send(as_bytes(text));
    loop_.turn();
    loop_.turn();
  }
  void send_without_turn(std::string_view text) {
    ASSERT_EQ(::send(client_.peer().descriptor(), text.data(), text.size(), MSG_NOSIGNAL),
              std::ssize(text));
  }
  // Waits for the text, and consumes everything up to its end.
  testing::AssertionResult sees(std::string_view text) {
    if (!loop_.run_until([&] { return unread().contains(text); })) {
      return testing::AssertionFailure() << "instead: " << unread().substr(0, 400);
    }
    seen_ += as_text(received_).substr(seen_).find(text) + text.size();
    return testing::AssertionSuccess();
  }
  std::string_view unread() {
    client_.peer().poll_into(received_);
    return as_text(received_).substr(seen_);
  }
  std::string batch_name() {
    EXPECT_TRUE(sees(R"("ack":")"));
    const std::string_view rest = unread();
    return std::string(rest.substr(0, rest.find('"')));
  }

 private:
  BrokerLoop& loop_;
  LoopClient client_;
  Bytes received_;
  std::size_t seen_ = 0;
};

}  // namespace godwit::net::test
