// LetterQueue is the queue of the session mqtt::kDeadLetterSession in this node's replica. A
// request goes to the letters, so that their payloads need not travel as JSON.
//
// A handler owns it for one request. The functions block.
#pragma once

#include <vector>

#include "broker/admin/api/call.h"
#include "broker/admin/api/connectors/letter.h"
#include "broker/shard/maintenance/directory.h"

namespace godwit::admin {

class LetterQueue {
 public:
  static constexpr std::size_t kSliceLettersMax = 256;

  struct Slice {
    records::Owned by;
    std::uint64_t waiting = 0;  // The whole queue has so many letters.
    std::uint64_t end = 0;      // The next letter that comes gets this sequence.
    std::vector<shard::QueuedRecord> letters;
  };

  explicit LetterQueue(const Call& call);

  // These fail with Problem::begun_at if another node has to serve the request.
  [[nodiscard]] Outcome<void> require_replica() const;
  [[nodiscard]] Outcome<void> require_leader() const;

  // Returns the next letters from this sequence on. There are none only at the end of the queue.
  [[nodiscard]] Outcome<Slice> read(std::uint64_t from) const;
  // Returns the whole payload, or a start of more than `bytes_wanted`.
  [[nodiscard]] Outcome<Bytes> payload_of(const DeadLetter& letter,
                                          std::size_t bytes_wanted = SIZE_MAX) const;
  // Returns when the replica has none of these letters, which were the first.
  [[nodiscard]] Outcome<void> remove(const Slice& slice, Instant until) const;

 private:
  const Call& call_;
  const ShardId shard_;
};

}  // namespace godwit::admin
