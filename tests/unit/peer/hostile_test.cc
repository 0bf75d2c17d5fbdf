// In these tests, a node gets input from a broken node or from a caller outside its cluster.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/peer/raw_stream.h"
#include "tests/unit/peer/test_node.h"

namespace godwit::peer::test {
namespace {

constexpr std::size_t kBatchMax = 10'000;
constexpr std::size_t kCredit = 20'000;

Bytes batch(std::uint64_t number, std::size_t body_size, raft::Term term = {}) {
  Frames frames;
  frames.add({.term = term}, Bytes(body_size));
  Bytes bytes = encode_batch_head(BatchNumber(number));
  append(bytes, std::move(frames).take());
  return bytes;
}

class Hostile : public testing::Test {
 protected:
  static Settings node_settings() {
    Settings settings = settings_of(1);
    settings.batch_bytes_max = kBatchMax;
    settings.credit_bytes = kCredit;
    settings.hello_deadline = std::chrono::milliseconds(300);
    return settings;
  }

  Hostile() {
    other_.self.address = "localhost:1";
    node_.connect({{other_.self.address, other_.self.node, other_.self.disk}});
  }

  [[nodiscard]] RawStream call(const std::string& method = "/godwit.peer.v1/data") {
    return {other_, node_.address(), method};
  }
  // Exchanges Hellos. From then on the stream counts as a node.
  void greet(RawStream& stream) {
    ASSERT_TRUE(stream.write(encode({.identity = other_.self})));
    ASSERT_TRUE(stream.read().has_value());
  }
  void expect_refused(RawStream& stream, Refusal why) {
    EXPECT_EQ(stream.end(), name_of(why));
    EXPECT_EQ(node_.metric("godwit_peer_refused_total", name_of(why)), 1);
  }

  TestNode node_{node_settings()};
  Settings other_ = settings_of(2);
};

TEST_F(Hostile, an_unknown_call_is_refused) {
  RawStream stream = call("/godwit.peer.v2/data");
  expect_refused(stream, Refusal::kUnknownStream);
}

TEST_F(Hostile, a_first_message_of_garbage_is_refused) {
  RawStream stream = call();
  stream.write(Bytes(100, std::byte{0xff}));
  expect_refused(stream, Refusal::kMalformedHello);
}

TEST_F(Hostile, silence_is_refused) {
  RawStream stream = call();
  node_.wait_for_refusal(Refusal::kLate);
  EXPECT_FALSE(stream.read().has_value());
}

TEST_F(Hostile, garbage_in_place_of_a_batch_is_refused) {
  RawStream stream = call();
  greet(stream);
  stream.write(Bytes(100, std::byte{0xff}));
  expect_refused(stream, Refusal::kMalformedBatch);
}

TEST_F(Hostile, a_replayed_batch_reaches_nobody) {
  RawStream stream = call();
  greet(stream);
  ASSERT_TRUE(stream.write(batch(1, 10)));
  ASSERT_TRUE(stream.read().has_value());  // The receipt.
  stream.write(batch(1, 10));
  expect_refused(stream, Refusal::kReplayedBatch);
  EXPECT_EQ(node_.messages().size(), 1U);
}

TEST_F(Hostile, an_oversize_batch_is_refused) {
  RawStream stream = call();
  greet(stream);
  stream.write(batch(1, kBatchMax));
  expect_refused(stream, Refusal::kOversizeBatch);
  EXPECT_TRUE(node_.messages().empty());
}

TEST_F(Hostile, a_batch_far_too_large_is_refused_by_grpc) {
  RawStream stream = call();
  greet(stream);
  stream.write(batch(1, 1'000'000));
  EXPECT_NE(stream.end(), "");
  EXPECT_TRUE(node_.messages().empty());
}

TEST_F(Hostile, a_term_that_nobody_reaches_is_refused) {
  RawStream stream = call();
  greet(stream);
  stream.write(batch(1, 10, raft::Term(UINT64_MAX)));
  expect_refused(stream, Refusal::kImpossibleTerm);
  EXPECT_TRUE(node_.messages().empty());
}

TEST_F(Hostile, bytes_that_are_not_grpc_do_not_disturb_a_node) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const std::string& text = node_.address();
  address.sin_port = htons(static_cast<std::uint16_t>(std::stoi(text.substr(text.rfind(':') + 1))));
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  ASSERT_EQ(::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  const std::string garbage(5'000, '\xff');
  EXPECT_EQ(::send(socket, garbage.data(), garbage.size(), MSG_NOSIGNAL),
            static_cast<ssize_t>(garbage.size()));
  // gRPC sends its goodbye and closes the connection.
  std::array<char, 1'000> answer{};
  while (::recv(socket, answer.data(), answer.size(), 0) > 0) {
  }
  ::close(socket);

  RawStream stream = call();
  greet(stream);
  EXPECT_TRUE(stream.write(batch(1, 10)));
  node_.wait_for_messages(1);
}

}  // namespace
}  // namespace godwit::peer::test
