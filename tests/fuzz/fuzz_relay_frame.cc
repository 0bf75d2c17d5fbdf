// Reads any bytes as frames of the AMQP process, whole and in pieces of the size in the first byte.
// Both ways give the same frames and verdict, and the frames encode to the bytes that were read.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "base/check.h"
#include "broker/gateway/relay/frame.h"

namespace godwit::relay {
namespace {

std::pair<Bytes, bool> read_in_pieces(ByteView input, std::size_t piece) {
  FrameReader reader;
  Bytes again;
  const auto take = [&](const Frame& frame) {
    encode(frame, again);
    return Result<void, Violation>();
  };
  bool is_good = true;
  for (std::size_t at = 0; is_good && at < input.size(); at += piece) {
    is_good = reader.read(input.subspan(at, std::min(piece, input.size() - at)), take).has_value();
  }
  return {again, is_good};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size > 0) {
    const ByteView input(reinterpret_cast<const std::byte*>(data) + 1, size - 1);
    const auto whole = read_in_pieces(input, size);
    CHECK(as_text(input).starts_with(as_text(whole.first)));
    CHECK(read_in_pieces(input, data[0] + 1U) == whole);
  }
  return 0;
}

}  // namespace godwit::relay
