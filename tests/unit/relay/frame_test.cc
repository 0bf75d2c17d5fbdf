#include "broker/gateway/relay/frame.h"

#include <gtest/gtest.h>

namespace godwit::relay {
namespace {

TEST(RelayFrames, keep_their_fields) {
  Bytes bytes;
  encode({Kind::kCredit, PeerId{UINT64_MAX - 1}, ChannelId{UINT32_MAX - 2}, 70'000}, bytes);
  const Frame frame = decode(bytes).value().value();
  EXPECT_EQ(frame.kind, Kind::kCredit);
  EXPECT_EQ(frame.peer, PeerId{UINT64_MAX - 1});
  EXPECT_EQ(frame.channel, ChannelId{UINT32_MAX - 2});
  EXPECT_EQ(frame.amount, 70'000U);
}

TEST(RelayFrames, may_be_cut_anywhere) {
  Bytes bytes;
  encode({Kind::kData, PeerId{7}, ChannelId{9}, 0, as_bytes("hello")}, bytes);
  encode({Kind::kAlive}, bytes);
  for (const Kind kind : {Kind::kAsk, Kind::kAllowed, Kind::kDenied}) {
    encode({kind, PeerId{7}, ChannelId{9}, 0, as_bytes("a/b")}, bytes);
  }
  encode({Kind::kRules}, bytes);
  encode({Kind::kPeer, PeerId{8}}, bytes);
  for (std::size_t cut = 0; cut <= bytes.size(); ++cut) {
    FrameReader reader;
    Bytes again;
    const auto take = [&](const Frame& frame) {
      encode(frame, again);
      return Result<void, Violation>();
    };
    ASSERT_TRUE(reader.read(ByteView(bytes).first(cut), take));
    ASSERT_TRUE(reader.read(ByteView(bytes).subspan(cut), take));
    EXPECT_EQ(again, bytes);
  }
}

TEST(RelayFrames, that_are_too_large_are_refused_by_their_head) {
  auto head = head_of({.kind = Kind::kData, .body = Bytes(Frame::kBodyBytesMax)});
  EXPECT_TRUE(decode(head));
  head.back() = std::byte{1};
  EXPECT_FALSE(decode(head));
}

}  // namespace
}  // namespace godwit::relay
