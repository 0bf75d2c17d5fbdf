#include "broker/gateway/coap/common/observe_numbers.h"

#include <algorithm>

namespace godwit::coap {
namespace {

constexpr std::uint64_t kMillisecondsPerNumber = 8;

}  // namespace

std::uint64_t ObserveNumbers::last_of(std::uint64_t key,
                                      std::uint64_t milliseconds_since_1970) const {
  const auto found = by_key_.find(key);
  return std::max(milliseconds_since_1970 / kMillisecondsPerNumber,
                  found == by_key_.end() ? 0 : found->second);
}

void ObserveNumbers::note(std::uint64_t key, std::uint64_t number,
                          std::uint64_t milliseconds_since_1970) {
  if (number > last_of(key, milliseconds_since_1970)) {
    by_number_.erase({std::exchange(by_key_[key], number), key});
    by_number_.emplace(number, key);
  }
  const std::uint64_t by_clock = milliseconds_since_1970 / kMillisecondsPerNumber;
  while (!by_number_.empty() &&
         (by_number_.size() > count_max_ || by_number_.begin()->first <= by_clock)) {
    by_key_.erase(by_number_.begin()->second);
    by_number_.erase(by_number_.begin());
  }
}

}  // namespace godwit::coap
