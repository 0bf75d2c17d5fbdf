// Closings remembers how the latest connections have ended, so that an operator can ask why a
// client is gone. A new entry replaces the oldest.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "broker/mqtt/types/reason_code.h"

namespace godwit::front {

enum class ClosedBy : std::uint8_t { kClient, kBroker, kNetwork };

[[nodiscard]] constexpr std::string_view name_of(ClosedBy by) {
  return by == ClosedBy::kClient ? "client" : by == ClosedBy::kBroker ? "broker" : "network";
}
[[nodiscard]] inline std::string_view reason_of(ClosedBy by, mqtt::ReasonCode reason) {
  if (by == ClosedBy::kNetwork) {
    return "connection_lost";
  }
  return reason == mqtt::ReasonCode::kSuccess ? "normal_disconnection"
                                              : mqtt::reason_code_name(reason);
}

class Closings {
 public:
  static constexpr std::size_t kMax = 8'192;

  struct One {
    std::string client_id;
    std::string address;
    std::string detail;
    Instant at;
    ClosedBy by = ClosedBy::kBroker;
    mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess;
  };

  // Returns the entry to fill in. Its texts keep their memory.
  [[nodiscard]] One& add() {
    if (all_.size() < kMax) {
      all_.emplace_back();
    }
    return all_[added_++ % kMax];
  }

  // Returns the client's latest entry, or null.
  [[nodiscard]] const One* find(std::string_view client_id) const {
    for (std::size_t back = 1; back <= all_.size(); ++back) {
      if (const One& one = all_[(added_ - back) % kMax]; one.client_id == client_id) {
        return &one;
      }
    }
    return nullptr;
  }

 private:
  std::vector<One> all_;
  std::size_t added_ = 0;
};

}  // namespace godwit::front
