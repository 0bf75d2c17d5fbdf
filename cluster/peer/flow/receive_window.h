// The receiver's side of a stream's batch numbers and credit. It decides which batch may come next,
// and when to send a receipt.
//
// A receipt costs as much as a batch and is not urgent, so it waits until a quarter of the credit
// is used up, or for kReceiptDelay. The class is pure, and its owner's thread uses it.
#pragma once

#include <cstddef>

#include "base/time.h"
#include "cluster/peer/wire/frame.h"

namespace godwit::peer {

class ReceiveWindow {
 public:
  static constexpr Duration kReceiptDelay = std::chrono::milliseconds(500);

  explicit ReceiveWindow(std::size_t credit_bytes) : credit_bytes_(credit_bytes) {}

  // Checks the number and the credit of a new batch; the previous batch must have been taken. The
  // sender may have seen fewer receipts than were sent, but never more.
  [[nodiscard]] Result<void, Refusal> arrived(BatchNumber number, std::size_t bytes) {
    if (number.value() != arrived_.value() + 1) {
      return fail(Refusal::kReplayedBatch);
    }
    if (owed_bytes_ > 0 && owed_bytes_ + bytes > credit_bytes_) {
      return fail(Refusal::kOverCredit);
    }
    arrived_ = number;
    arrived_bytes_ = bytes;
    return {};
  }
  void taken() {
    taken_ = arrived_;
    owed_bytes_ += arrived_bytes_;
  }

  // Returns whether a batch was taken and has no receipt yet.
  [[nodiscard]] bool owes() const { return owed_bytes_ > 0; }
  [[nodiscard]] bool owes_much() const { return owed_bytes_ >= credit_bytes_ / 4; }
  // Returns the number for the next receipt: all batches up to it are taken.
  [[nodiscard]] BatchNumber receipt() {
    owed_bytes_ = 0;
    return taken_;
  }

 private:
  const std::size_t credit_bytes_;
  BatchNumber arrived_;
  BatchNumber taken_;
  std::size_t arrived_bytes_ = 0;  // Size of the last batch.
  std::size_t owed_bytes_ = 0;     // Bytes taken since the last receipt.
};

}  // namespace godwit::peer
