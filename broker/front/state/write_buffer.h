// The bytes that wait for one connection's socket.
//
// A write buffer is a chain of chunks from the thread's slab, so an idle connection holds no chunk.
// A large payload for several receivers is linked into the chain by a counted reference, not
// copied. `net` reads the chain as an array of spans and reports how much it has written.
//
// Thread: the I/O thread of its front. Pure: memory only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "base/bytes.h"

namespace godwit::front {

// Immutable bytes that several write buffers of one thread share. The reference count is not
// atomic.
class SharedBytes {
 public:
  SharedBytes() = default;
  explicit SharedBytes(ByteView bytes);
  SharedBytes(const SharedBytes& other);
  SharedBytes(SharedBytes&& other) noexcept : block_(std::exchange(other.block_, nullptr)) {}
  SharedBytes& operator=(SharedBytes other) noexcept {
    std::swap(block_, other.block_);
    return *this;
  }
  ~SharedBytes();

  [[nodiscard]] ByteView view() const;
  [[nodiscard]] explicit operator bool() const { return block_ != nullptr; }

 private:
  struct Block;
  Block* block_ = nullptr;
};

// Allocates the chunks of one thread. Keeps up to kFreeMax freed chunks for reuse.
class ChunkSlab {
 public:
  static constexpr std::size_t kChunkBytes = std::size_t{16} << 10U;

  struct Chunk {
    Chunk* next = nullptr;
    std::uint32_t begin = 0;  // Offset of the first byte not yet written to the socket.
    std::uint32_t end = 0;
    SharedBytes shared;  // If set, holds the chunk's bytes, and `data` is not used.
    std::byte data[kChunkBytes - 32];

    [[nodiscard]] const std::byte* bytes() const { return shared ? shared.view().data() : data; }
  };

  ChunkSlab() = default;
  ChunkSlab(const ChunkSlab&) = delete;
  ChunkSlab& operator=(const ChunkSlab&) = delete;
  ~ChunkSlab();

  [[nodiscard]] Chunk* take();
  void give(Chunk* chunk);

 private:
  static constexpr std::size_t kFreeMax = 1024;
  Chunk* free_ = nullptr;
  std::size_t free_count_ = 0;
};

class WriteBuffer {
 public:
  WriteBuffer() = default;
  WriteBuffer(const WriteBuffer&) = delete;
  WriteBuffer& operator=(const WriteBuffer&) = delete;

  // `append` copies `bytes` to the end and returns the start of the copy, so that the caller can
  // fill in a packet id. It returns null if the copy is split, which happens only above this size.
  static constexpr std::size_t kContiguousMax = 1024;
  std::byte* append(ChunkSlab& slab, ByteView bytes);
  // Links `bytes`, starting at `offset`, into the chain without a copy.
  void append_shared(ChunkSlab& slab, const SharedBytes& bytes, std::size_t offset);

  // Fills `spans` with the unwritten bytes, oldest first. Returns the number of spans filled.
  std::size_t gather(std::span<ByteView> spans) const;
  // Drops the first `count` bytes and gives emptied chunks back.
  void written(ChunkSlab& slab, std::size_t count);
  void clear(ChunkSlab& slab);

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }

 private:
  ChunkSlab::Chunk* grow(ChunkSlab& slab);

  ChunkSlab::Chunk* head_ = nullptr;
  ChunkSlab::Chunk* tail_ = nullptr;
  std::size_t size_ = 0;
};

}  // namespace godwit::front
