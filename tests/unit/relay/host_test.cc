// These tests run the child's host in memory, and play the node.
#include "broker/gateway/relay/child/host.h"

#include <gtest/gtest.h>

#include <map>

#include "broker/access/crypto/kernel_random.h"
#include "tests/unit/amqp/frames.h"

namespace godwit::relay {
namespace {

class AmqpHost : public testing::Test {
 public:
  void say(const Frame& frame) {
    Bytes bytes;
    encode(frame, bytes);
    EXPECT_TRUE(reader.read(host.turn(bytes, now), [&](const Frame& answer) {
      if (answer.kind == Kind::kData && answer.channel == kSocket) {
        heard[answer.peer] += as_text(answer.body);
      }
      return Result<void, Violation>();
    }));
  }
  void write(PeerId id, std::string_view bytes) {
    say({Kind::kData, id, kSocket, 0, as_bytes(bytes)});
  }
  // Logs a client in, and sends parts of 50 kB: whole messages, or one that never ends.
  PeerId send(std::size_t parts, bool are_whole) {
    const PeerId id{heard.size() + 1};
    say({Kind::kPeer, id});
    write(id, amqp::opening() + amqp::attach_frame(0, false, amqp::string_of("a")));
    say({Kind::kData, id, ChannelId{1}, 0, as_bytes({"\x20\3\0\0\0", 5})});
    const std::string part =
        amqp::described(amqp::Descriptor::kData, amqp::string_of(std::string(50'000, 'x'), '\xB0'));
    for (std::size_t count = 0; count < parts; ++count) {
      write(id, are_whole ? amqp::transfer_frame(0, count, part)
                          : amqp::transfer_frame(0, 0, part, amqp::kNo + amqp::kYes));
    }
    return id;
  }
  bool was_told(PeerId id, std::string_view text) { return heard[id].contains(text); }

  crypto::KernelRandom random;
  child::Host host{
      {.idle_timeout_seconds = 2, .rejected_topic = {}, .codec = {}}, 2'000'000, random};
  Instant now = {};
  FrameReader reader;
  std::map<PeerId, std::string> heard;
};

TEST_F(AmqpHost, the_largest_connection_ends_when_memory_is_short) {
  say({Kind::kForget, send(8, false)});
  const PeerId large = send(8, false);
  EXPECT_FALSE(was_told(large, "amqp:"));
  const PeerId small = send(4, false);
  EXPECT_TRUE(was_told(large, "amqp:resource-limit-exceeded"));
  EXPECT_TRUE(was_told(large, "amqp.memory_bytes_max"));
  EXPECT_FALSE(was_told(small, "amqp:"));
}

TEST_F(AmqpHost, a_client_whose_input_waits_for_the_broker_is_not_silent) {
  const PeerId silent = send(0, true);
  const PeerId held_up = send(9, true);
  now += std::chrono::seconds(3);
  say({Kind::kAlive});
  now += amqp::Limits::kFarewell;
  say({Kind::kAlive});
  EXPECT_TRUE(was_told(silent, "silent"));
  EXPECT_FALSE(was_told(held_up, "amqp:"));
}

}  // namespace
}  // namespace godwit::relay
