// A device that registers again with its old token drops notifications whose numbers are lower than
// those it has seen (RFC 7641 section 3.4). So the numbers start from a clock that all nodes share,
// and that runs as fast as the Outbox sends in the long run. A burst runs ahead of that clock, and
// ObserveNumbers remembers by how much until the clock has caught up.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <unordered_map>
#include <utility>

namespace godwit::coap {

class ObserveNumbers {
 public:
  // Beyond the limit, the number that is least ahead is forgotten.
  explicit ObserveNumbers(std::size_t count_max) : count_max_(count_max) {}

  // `key` names what is observed, and by whom. A new observation goes on after the result.
  [[nodiscard]] std::uint64_t last_of(std::uint64_t key,
                                      std::uint64_t milliseconds_since_1970) const;
  void note(std::uint64_t key, std::uint64_t number, std::uint64_t milliseconds_since_1970);

 private:
  const std::size_t count_max_;
  std::unordered_map<std::uint64_t, std::uint64_t> by_key_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> by_number_;
};

}  // namespace godwit::coap
