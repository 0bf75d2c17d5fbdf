#include "cluster/peer/flow/send_queue.h"

#include <utility>

namespace godwit::peer {

void SendQueue::push(SendToken token, Bytes frames) {
  held_bytes_ += frames.size();
  waiting_.push_back({token, std::move(frames)});
}

std::optional<SendQueue::Gathered> SendQueue::next(std::size_t credit_bytes) {
  std::size_t size = kBatchHeadBytes;
  std::size_t count = 0;
  for (const Waiting& one : waiting_) {
    const std::size_t with = size + one.frames.size();
    const bool fits =
        (count == 0 && unconfirmed_bytes_ == 0) ||
        (unconfirmed_bytes_ + with <= credit_bytes && (count == 0 || with <= kGatheredBytesMax));
    if (!fits) {
      break;
    }
    size = with;
    ++count;
  }
  if (count == 0) {
    return std::nullopt;
  }
  last_ = BatchNumber(last_.value() + 1);
  Gathered batch{.number = last_};
  batch.parts.reserve(count + 1);
  batch.parts.push_back(encode_batch_head(last_));
  std::size_t head = kBatchHeadBytes;  // The head is counted with the first send.
  for (; count > 0; --count) {
    Waiting one = std::move(waiting_.front());
    waiting_.pop_front();
    sent_.push_back({one.token, last_, one.frames.size() + std::exchange(head, 0)});
    batch.parts.push_back(std::move(one.frames));
  }
  held_bytes_ += kBatchHeadBytes;
  unconfirmed_bytes_ += size;
  return batch;
}

Result<void, Refusal> SendQueue::confirm(BatchNumber number, std::vector<SendToken>& delivered) {
  if (number <= confirmed_ || number > last_) {
    return fail(Refusal::kMalformedReceipt);
  }
  confirmed_ = number;
  while (!sent_.empty() && sent_.front().batch <= number) {
    held_bytes_ -= sent_.front().bytes;
    unconfirmed_bytes_ -= sent_.front().bytes;
    delivered.push_back(sent_.front().token);
    sent_.pop_front();
  }
  return {};
}

void SendQueue::lose_all(std::vector<SendToken>& lost) {
  for (const Sent& one : sent_) {
    lost.push_back(one.token);
  }
  for (const Waiting& one : waiting_) {
    lost.push_back(one.token);
  }
  sent_.clear();
  waiting_.clear();
  held_bytes_ = 0;
  unconfirmed_bytes_ = 0;
}

}  // namespace godwit::peer
