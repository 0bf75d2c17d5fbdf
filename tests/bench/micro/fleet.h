// Filters and topics of a fleet of devices, for the indexes. They are made once and used in turn.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "broker/mqtt/text/topic.h"
#include "tests/bench/micro/packets.h"

namespace godwit::bench {

// The key is fixed, so that every run has the same buckets.
inline constexpr HashKey kHashKey{1, 2};
inline constexpr TenantId kTenant{0};

// A Cycle returns its texts one after the other, and then starts again.
class Cycle {
 public:
  static constexpr std::size_t kTexts = 64;
  // This is more texts than an index caches results for.
  static constexpr std::size_t kManyTexts = 16'384;

  // Makes `text_of(i)` for `texts` numbers spread over 0 to `count` - 1.
  template <class TextOf>
  Cycle(std::size_t count, TextOf text_of, std::size_t texts = kTexts) {
    for (std::size_t k = 0; k < texts; ++k) {
      texts_.push_back(text_of(k * kStride % count));
    }
  }

  [[nodiscard]] std::string_view next() {
    const std::string& text = texts_[at_];
    at_ = (at_ + 1) % texts_.size();
    return text;
  }

 private:
  static constexpr std::size_t kStride = 7'919;  // A prime, so texts repeat as late as possible.
  std::vector<std::string> texts_;
  std::size_t at_ = 0;
};

[[nodiscard]] inline mqtt::TopicName topic_name(std::string_view text) {
  return mqtt::TopicName::from_checked(text);
}
[[nodiscard]] inline mqtt::TopicFilter topic_filter(std::string_view text) {
  return mqtt::TopicFilter::from_checked(text);
}

// Two kinds of wildcard filters, in turn; each matches the topic of device `i` and of no other.
[[nodiscard]] inline std::string wildcard_filter(std::size_t i) {
  if (i % 2 == 0) {
    return device_topic(i, "#");
  }
  const std::string topic = device_topic(i);
  const std::size_t device = topic.rfind('/');
  return topic.substr(0, device) + "/+";
}

}  // namespace godwit::bench
