// A ClientDrain spreads the departure of a stopping edge node's clients over time, so that they do
// not all arrive at the other nodes at once.
//
// The class is pure. The service thread uses it.
#pragma once

#include <cstdint>
#include <vector>

#include "base/time.h"

namespace godwit::node {

class ClientDrain {
 public:
  // `clients` has a number for each front. Together they leave at `rate_min` a second, or as much
  // faster as it takes to end within `time_max`.
  ClientDrain(std::vector<std::uint32_t> clients, std::uint32_t rate_min, Duration time_max,
              Instant now);

  // Returns how many more clients each front has to send away now.
  [[nodiscard]] std::vector<std::uint32_t> take_due(Instant now);
  [[nodiscard]] bool is_over() const { return moved_ == clients_; }
  [[nodiscard]] std::uint32_t total() const;
  [[nodiscard]] Duration length() const { return length_; }

 private:
  const std::vector<std::uint32_t> clients_;
  const Instant begun_;
  const Duration length_;
  std::vector<std::uint32_t> moved_;
};

}  // namespace godwit::node
