// Splits long letters into parts, so that no letter fills a stream alone. The sender cuts, and the
// receiver joins with one object for each node's stream. Pure; thread: the owner's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/big_endian.h"
#include "base/bytes.h"
#include "base/result.h"

namespace godwit::post {

// These are the kinds of frames on the data stream.
enum class PartKind : std::uint16_t { kOnly = 1, kFirst, kNext, kLast };

class LetterParts {
 public:
  static constexpr std::size_t kPartBytes = std::size_t{1} << 20U;
  // This limit is more than all shards together may have in flight.
  static constexpr std::size_t kLetterBytesMax = std::size_t{256} << 20U;

  explicit LetterParts(std::size_t letter_bytes_max = kLetterBytesMax)
      : letter_bytes_max_(letter_bytes_max) {}

  // Calls `send(kind, part)` for each part in order, and stops when a part is refused. The last
  // part also carries the length of the letter, because a stream can lose a part that it accepted.
  template <class Send>
  static bool cut(ByteView letter, Send send) {
    if (letter.size() <= kPartBytes) {
      return send(PartKind::kOnly, letter);
    }
    std::size_t at = 0;
    for (; at + kPartBytes < letter.size(); at += kPartBytes) {
      if (!send(at == 0 ? PartKind::kFirst : PartKind::kNext, letter.subspan(at, kPartBytes))) {
        return false;
      }
    }
    Bytes last;
    put_big_endian(last, letter.size(), kLengthBytes);
    append(last, letter.subspan(at));
    return send(PartKind::kLast, last);
  }

  enum class Fault : std::uint8_t { kOutOfOrder, kTooLong };
  // Returns the letter if `part` completes it. The view is valid until the next call; for a letter
  // of one part it is `part` itself and valid only as long. After a fault the next letter starts
  // afresh.
  [[nodiscard]] Result<std::optional<ByteView>, Fault> join(std::uint16_t kind, ByteView part);

 private:
  static constexpr std::size_t kLengthBytes = 8;

  std::size_t letter_bytes_max_;
  std::optional<Bytes> begun_;
  Bytes joined_;  // The last letter that had several parts.
};

}  // namespace godwit::post
