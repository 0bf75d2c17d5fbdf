// The queue holds the messages of one session while its client is offline, its window is full, or
// its socket accepts no more. It is bounded in messages and bytes, and drops the oldest when full.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/containers/thin_vector.h"
#include "broker/session/limits.h"
#include "broker/session/outgoing_message.h"

namespace godwit::session {

class MessageQueue {
 public:
  // Returns the messages that were dropped to make room, oldest first. Returns the new message
  // itself if it alone exceeds the limit.
  [[nodiscard]] std::vector<OutgoingMessage> push(OutgoingMessage message,
                                                  const SessionLimits& limits);

  // Returns whether push() would drop nothing.
  [[nodiscard]] bool has_room_for(const OutgoingMessage& message,
                                  const SessionLimits& limits) const {
    return count_ < limits.queue_messages_max &&
           bytes_ + message.size_bytes() <= limits.queue_bytes_max;
  }

  [[nodiscard]] const OutgoingMessage& front() const { return ring_[head_]; }
  // Returns the message that has `index` older ones before it.
  [[nodiscard]] const OutgoingMessage& at(std::size_t index) const {
    return ring_[(head_ + index) & (ring_.size() - 1)];
  }
  OutgoingMessage pop();
  // Removes and returns, in order, the messages of the shared subscription `share`, or of all
  // shared subscriptions if `share` is 0.
  [[nodiscard]] std::vector<OutgoingMessage> take_shared(std::uint16_t share);

  [[nodiscard]] bool empty() const { return count_ == 0; }
  [[nodiscard]] std::size_t size() const { return count_; }
  // Returns the total size of the messages, counted as if no other queue shared them.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  void append(OutgoingMessage message);
  void grow();

  // The size is a power of two, or 0 so that an idle session allocates nothing.
  ThinVector<OutgoingMessage> ring_;
  std::uint32_t head_ = 0;
  std::uint32_t count_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace godwit::session
