// Limits the rate of handshakes and password checks to the rate of admission
// (broker/front/connections/admission/admission.h). While many clients wait for a session, one
// handshake or check may begin for each client that leaves the admission queue. So the CPU time
// goes to the clients that are admitted or will be soon.
//
// Thread: its owner's. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>

namespace godwit::net {

class Pace {
 public:
  // The argument is the result of Front::take_departures.
  void follow(std::optional<std::size_t> departures) {
    is_limited_ = departures.has_value();
    credit_ = std::min(credit_ + departures.value_or(0), kCreditMax);
  }
  [[nodiscard]] bool allows_one() const { return !is_limited_ || credit_ > 0; }
  void begin_one() { credit_ -= credit_ > 0 ? 1 : 0; }

 private:
  static constexpr std::size_t kCreditMax = 64;

  bool is_limited_ = false;
  std::size_t credit_ = 0;
};

}  // namespace godwit::net
