// Any bytes from another node are refused, or can be encoded again to the same bytes. The first
// byte chooses the place in the stream.
#include <cstdint>

#include "base/check.h"
#include "cluster/peer/wire/frame.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::peer {
namespace {

void first_message(ByteView bytes) {
  if (const auto hello = decode_hello(bytes)) {
    // The bytes may differ, because there may be fields that this version does not know.
    const auto again = decode_hello(encode(*hello));
    CHECK(again && *again == *hello);
    CHECK(!host_of(hello->identity.address).empty());
  }
}

void batch(ByteView bytes) {
  const auto batch = decode_batch(bytes);
  if (!batch) {
    return;
  }
  CHECK(!batch->frames.empty());
  Frames frames;
  for (const Frame& frame : batch->frames) {
    CHECK(frame.header.term <= raft::kTermMax);
    frames.add(frame.header, frame.body);
  }
  Bytes again = encode_batch_head(batch->number);
  append(again, std::move(frames).take());
  CHECK(as_text(again) == as_text(bytes));
}

void receipt(ByteView bytes) {
  if (const auto number = decode_receipt(bytes)) {
    CHECK(as_text(encode_receipt(*number)) == as_text(bytes));
  }
}

}  // namespace
}  // namespace godwit::peer

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) {
    return 0;
  }
  const godwit::ByteView bytes(reinterpret_cast<const std::byte*>(data) + 1, size - 1);
  switch (data[0] % 3) {
    case 0:
      godwit::peer::first_message(bytes);
      break;
    case 1:
      godwit::peer::batch(bytes);
      break;
    default:
      godwit::peer::receipt(bytes);
  }
  return 0;
}
