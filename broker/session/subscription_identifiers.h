// The Subscription Identifiers (MQTT 5.0, 3.8.2.1.2) that a message carries while it waits for a
// session. They come from the subscriptions that the message matched.
//
// The class is pure, and is used on the session's thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>

namespace godwit::session {

// The identifiers of one copy of a message, fixed when it matched. An empty list takes 8 bytes.
class SubscriptionIdentifiers {
 public:
  SubscriptionIdentifiers() = default;
  explicit SubscriptionIdentifiers(std::span<const std::uint32_t> identifiers) {
    if (identifiers.empty()) {
      return;
    }
    data_ = std::make_unique<std::uint32_t[]>(1 + identifiers.size());
    data_[0] = static_cast<std::uint32_t>(identifiers.size());
    std::copy(identifiers.begin(), identifiers.end(), data_.get() + 1);
  }

  [[nodiscard]] std::span<const std::uint32_t> view() const {
    return data_ == nullptr ? std::span<const std::uint32_t>()
                            : std::span<const std::uint32_t>(data_.get() + 1, data_[0]);
  }

 private:
  std::unique_ptr<std::uint32_t[]> data_;  // The count, followed by the identifiers.
};

}  // namespace godwit::session
