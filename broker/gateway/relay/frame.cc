#include "broker/gateway/relay/frame.h"

#include "base/check.h"
#include "base/encoding/big_endian.h"

namespace godwit::relay {
namespace {

bool has_body(Kind kind) { return kind <= Kind::kDenied; }

}  // namespace

std::array<std::byte, Frame::kHeadBytes> head_of(const Frame& frame) {
  CHECK(frame.body.size() <= (has_body(frame.kind) ? Frame::kBodyBytesMax : 0));
  std::array<std::byte, Frame::kHeadBytes> head{};
  std::size_t next = 0;
  const auto put = [&](auto value, std::size_t size) {
    for (; size > 0; --size) {
      head[next++] = static_cast<std::byte>(static_cast<std::uint64_t>(value) >> (8 * (size - 1)));
    }
  };
  put(frame.kind, 1);
  put(frame.peer, 8);
  put(frame.channel, 4);
  put(has_body(frame.kind) ? frame.body.size() : frame.amount, 4);
  return head;
}

void encode(const Frame& frame, Bytes& to) {
  append(to, head_of(frame));
  append(to, frame.body);
}

Result<std::optional<Frame>, Violation> decode(ByteView input) {
  BigEndianReader reader(input);
  Frame frame{static_cast<Kind>(reader.number(1))};
  frame.peer = static_cast<PeerId>(reader.number(8));
  frame.channel = static_cast<ChannelId>(reader.number(4));
  const std::size_t amount = reader.number(4);
  if (frame.kind > Kind::kStop) {
    return fail(Violation("a frame of an unknown kind"));
  }
  if (!has_body(frame.kind)) {
    frame.amount = amount;
  } else if (amount <= Frame::kBodyBytesMax) {
    frame.body = reader.run(amount);
  } else {
    return fail(Violation("a frame that is too large"));
  }
  return reader.ok() ? std::optional(frame) : std::nullopt;
}

}  // namespace godwit::relay
