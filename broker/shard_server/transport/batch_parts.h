// Splits the bytes of a long peer batch into parts, so that one batch cannot fill a stream. The
// sender calls `cut`. The receiver calls `join`, on one object for each node's stream. Pure;
// thread: the owner's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/encoding/big_endian.h"
#include "base/result.h"

namespace godwit::transport {

// These are the kinds of frames on the data stream.
enum class PartKind : std::uint16_t { kOnly = 1, kFirst, kNext, kLast };

class BatchParts {
 public:
  static constexpr std::size_t kPartBytes = std::size_t{1} << 20U;
  // This limit is more than all shards together may have in flight.
  static constexpr std::size_t kBatchBytesMax = std::size_t{256} << 20U;

  explicit BatchParts(std::size_t peer_batch_bytes_max = kBatchBytesMax)
      : peer_batch_bytes_max_(peer_batch_bytes_max) {}

  // Calls `send(kind, part)` for each part in order, and stops when a part is refused. The last
  // part also carries the total length, because a stream can lose a part that it accepted.
  template <class Send>
  static bool cut(ByteView peer_batch, Send send) {
    if (peer_batch.size() <= kPartBytes) {
      return send(PartKind::kOnly, peer_batch);
    }
    std::size_t at = 0;
    for (; at + kPartBytes < peer_batch.size(); at += kPartBytes) {
      if (!send(at == 0 ? PartKind::kFirst : PartKind::kNext, peer_batch.subspan(at, kPartBytes))) {
        return false;
      }
    }
    Bytes last;
    put_big_endian(last, peer_batch.size(), kLengthBytes);
    append(last, peer_batch.subspan(at));
    return send(PartKind::kLast, last);
  }

  enum class Fault : std::uint8_t { kOutOfOrder, kTooLong };
  // Returns the peer batch if `part` completes it. The view is valid until the next call. If the
  // batch has only one part, the view is `part` itself and is valid only as long as `part`. After a
  // fault, the next batch starts afresh.
  [[nodiscard]] Result<std::optional<ByteView>, Fault> join(std::uint16_t kind, ByteView part);

 private:
  static constexpr std::size_t kLengthBytes = 8;

  std::size_t peer_batch_bytes_max_;
  std::optional<Bytes> begun_;
  Bytes joined_;  // The last peer batch that had several parts.
};

}  // namespace godwit::transport
