// Cuts input into pieces; layers must behave the same however it is cut.
#pragma once

#include <algorithm>
#include <cstddef>

#include "base/bytes.h"
#include "tests/unit/net/stream_pair.h"

namespace godwit::fuzz {

// The scratch buffer is small, so that layers fill it and it is cheap to make.
inline constexpr std::size_t kScratchBytes = 512;

// Feeds `wire` in pieces of `piece` bytes, each in its own memory, since layers write into it.
inline void feed_in_pieces(net::test::StreamEnd& end, ByteView wire, std::size_t piece) {
  while (!wire.empty()) {
    const std::size_t count = std::min(std::max<std::size_t>(piece, 1), wire.size());
    Bytes bytes(wire.begin(), wire.begin() + static_cast<std::ptrdiff_t>(count));
    end.feed(bytes);
    wire = wire.subspan(count);
  }
}

}  // namespace godwit::fuzz
