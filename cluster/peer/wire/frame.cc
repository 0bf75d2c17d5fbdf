#include "cluster/peer/wire/frame.h"

#include <array>

#include "base/check.h"
#include "base/encoding/big_endian.h"

namespace godwit::peer {
namespace {

constexpr std::uint64_t kFormat = 1;
constexpr std::size_t kLengthBytes = 4;
constexpr std::size_t kSmallFrameBytes = 128;  // A Raft message without entries fits into this.

}  // namespace

std::string_view name_of(StreamKind stream) {
  constexpr std::array<std::string_view, kStreams> kNames = {"raft", "data", "status", "snapshot"};
  return kNames[static_cast<std::size_t>(stream)];
}

void Frames::add(const FrameHeader& header, ByteView body) {
  add_written(header, [&](Bytes& to) { append(to, body); });
}

std::size_t Frames::begin_frame(const FrameHeader& header) {
  bytes_.reserve(kSmallFrameBytes);
  put_big_endian(bytes_, header.group.value(), 4);
  put_big_endian(bytes_, header.term.value(), 8);
  put_big_endian(bytes_, header.kind, 2);
  put_big_endian(bytes_, 0, kLengthBytes);
  return bytes_.size();
}

void Frames::end_frame(std::size_t body) {
  const std::size_t length = bytes_.size() - body;
  CHECK(length <= UINT32_MAX);
  for (std::size_t place = 0; place < kLengthBytes; ++place) {
    bytes_[body - 1 - place] = static_cast<std::byte>(length >> (8 * place));
  }
}

Bytes encode_batch_head(BatchNumber number) {
  Bytes bytes;
  bytes.reserve(kBatchHeadBytes);
  put_big_endian(bytes, kFormat, 1);
  put_big_endian(bytes, number.value(), 8);
  return bytes;
}

Result<Batch, Refusal> decode_batch(ByteView bytes) {
  BigEndianReader reader(bytes);
  const bool known = reader.number(1) == kFormat;
  Batch batch{.number = BatchNumber(reader.number(8))};
  if (!known || reader.left() == 0) {
    return fail(Refusal::kMalformedBatch);
  }
  while (reader.left() > 0) {
    Frame frame;
    frame.header.group = raft::GroupId(static_cast<std::uint32_t>(reader.number(4)));
    frame.header.term = raft::Term(reader.number(8));
    frame.header.kind = static_cast<std::uint16_t>(reader.number(2));
    const std::uint64_t size = reader.number(kLengthBytes);
    frame.body = reader.run(size);
    if (!reader.ok()) {
      return fail(Refusal::kMalformedBatch);
    }
    if (frame.header.term > raft::kTermMax) {
      return fail(Refusal::kImpossibleTerm);
    }
    batch.frames.push_back(frame);
  }
  return batch;
}

Bytes encode_receipt(BatchNumber number) {
  Bytes bytes;
  put_big_endian(bytes, number.value(), 8);
  return bytes;
}

Result<BatchNumber, Refusal> decode_receipt(ByteView bytes) {
  BigEndianReader reader(bytes);
  const BatchNumber number(reader.number(8));
  if (!reader.ok() || reader.left() > 0) {
    return fail(Refusal::kMalformedReceipt);
  }
  return number;
}

}  // namespace godwit::peer
