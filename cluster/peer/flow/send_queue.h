// The unsent and the unconfirmed sends of one stream, which share one size limit.
//
// Every pushed token is returned exactly once: confirmed by a receipt, or lost with the stream. The
// class is pure, and its owner's thread uses it.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "cluster/peer/wire/frame.h"

namespace godwit::peer {

// The sender's id for one send; it comes back with the outcome.
struct SendTokenTag;
using SendToken = StrongId<SendTokenTag, std::uint64_t>;

class SendQueue {
 public:
  // Several sends are gathered into one batch as long as the batch stays within this size.
  static constexpr std::size_t kGatheredBytesMax = std::size_t{256} * 1024;

  explicit SendQueue(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  // A send of any size fits into an empty queue.
  [[nodiscard]] bool fits(std::size_t bytes) const {
    return held_bytes_ == 0 || held_bytes_ + bytes <= bytes_max_;
  }
  void push(SendToken token, Bytes frames);

  struct Gathered {
    BatchNumber number;
    std::vector<Bytes> parts;  // The parts of the batch, in order; the first is its head.
  };
  // Returns the next batch, if there is one and the peer's credit covers it. A batch of any size
  // may be sent when all earlier batches are confirmed.
  [[nodiscard]] std::optional<Gathered> next(std::size_t credit_bytes);

  // Handles a receipt for all batches up to `number`, and appends their tokens to `delivered`.
  [[nodiscard]] Result<void, Refusal> confirm(BatchNumber number,
                                              std::vector<SendToken>& delivered);
  // Empties the queue when the stream has ended, and appends all tokens to `lost`.
  void lose_all(std::vector<SendToken>& lost);

 private:
  struct Waiting {
    SendToken token;
    Bytes frames;
  };
  struct Sent {
    SendToken token;
    BatchNumber batch;
    std::size_t bytes;
  };

  const std::size_t bytes_max_;
  std::deque<Waiting> waiting_;
  std::deque<Sent> sent_;
  std::size_t held_bytes_ = 0;         // Bytes of `waiting_` and `sent_`.
  std::size_t unconfirmed_bytes_ = 0;  // Bytes of `sent_`, including the batch heads.
  BatchNumber last_;
  BatchNumber confirmed_;
};

}  // namespace godwit::peer
