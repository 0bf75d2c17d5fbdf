// Streams between nodes carry frames, gathered in batches. A batch is one gRPC message. This room
// reads the header and the length of a frame, and leaves the body to other rooms.
//
// Numbers are big-endian.
//
//   batch    format u8 = 1, number u64, one frame or more
//   frame    group u32, term u64, kind u16, length u32, body
//   receipt  number u64
//   pulse    u8 = 0
//
// Batches of a stream are numbered from 1. A receipt says that the receiver has taken all batches
// up to that number. The code is pure, and any thread may use it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/result.h"
#include "cluster/peer/wire/refusal.h"
#include "cluster/raft/types/ids.h"

namespace godwit::peer {

// Each pair of nodes has one stream of each kind in each direction. Each stream has its own
// connection, so that it never waits behind the bytes of another.
enum class StreamKind : std::uint8_t { kRaft, kData, kStatus, kSnapshot, kCount };
inline constexpr std::size_t kStreams = static_cast<std::size_t>(StreamKind::kCount);
[[nodiscard]] std::string_view name_of(StreamKind stream);

struct BatchNumberTag;
using BatchNumber = StrongId<BatchNumberTag, std::uint64_t>;

// The header lets the receiver check a frame before it reads the body.
struct FrameHeader {
  raft::GroupId group;
  raft::Term term;
  std::uint16_t kind = 0;  // Defined by sender and receiver; each stream has its own set.
  friend bool operator==(const FrameHeader&, const FrameHeader&) = default;
};

struct Frame {
  FrameHeader header;
  ByteView body;
};

// Frames in their wire format. The code that produces them encodes them, once.
class Frames {
 public:
  void add(const FrameHeader& header, ByteView body);
  // Adds a frame without a copy: `write` appends the body to the bytes that it is given.
  template <class Write>
  void add_written(const FrameHeader& header, Write write) {
    const std::size_t body = begin_frame(header);
    write(bytes_);
    end_frame(body);
  }
  [[nodiscard]] bool empty() const { return bytes_.empty(); }
  [[nodiscard]] std::size_t size_bytes() const { return bytes_.size(); }
  [[nodiscard]] Bytes take() && { return std::move(bytes_); }

 private:
  // Returns the offset of the body.
  [[nodiscard]] std::size_t begin_frame(const FrameHeader& header);
  void end_frame(std::size_t body);

  Bytes bytes_;
};

inline constexpr std::size_t kBatchHeadBytes = 9;
inline constexpr std::size_t kFrameHeadBytes = 18;

[[nodiscard]] Bytes encode_batch_head(BatchNumber number);

struct Batch {
  BatchNumber number;
  std::vector<Frame> frames;  // Views into the bytes.
};
// Decodes `bytes`, which must be exactly one batch.
[[nodiscard]] Result<Batch, Refusal> decode_batch(ByteView bytes);

[[nodiscard]] Bytes encode_receipt(BatchNumber number);
[[nodiscard]] Result<BatchNumber, Refusal> decode_receipt(ByteView bytes);

// Both ends of a stream send pulses, so that gRPC keeps reading bytes and has no reason to ping. A
// ping, or its answer, would wait behind a large batch, and on a slow link it would miss its
// deadline although the other node is alive.
[[nodiscard]] inline Bytes encode_pulse() { return {std::byte{0}}; }
[[nodiscard]] inline bool is_pulse(ByteView bytes) {
  return bytes.size() == 1 && bytes.front() == std::byte{0};
}

}  // namespace godwit::peer
