// The broker judges a message when it sends it, but a receiver may hold it for long. After a change
// of the rules, a Clearance asks the broker again, and keeps the verdicts until the next change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "broker/gateway/amqp/common/port.h"

namespace godwit::amqp {

class Clearance {
 public:
  Clearance(Port& port, MqttId id) : port_(port), id_(id) {}

  // Returns nothing while the question is under way.
  [[nodiscard]] std::optional<bool> ask(std::string_view topics) {
    if (std::exchange(rules_version_, port_.rules_version()) != port_.rules_version()) {
      forget();
    }
    if (const auto known = verdicts_.find(topics); known != verdicts_.end()) {
      return known->second;
    }
    verdicts_.emplace(topics, std::nullopt);
    bytes_ += kEntryBytes + topics.size();
    port_.ask_rules(id_, topics);
    return std::nullopt;
  }

  void take(std::string_view topics, bool is_allowed) {
    if (const auto asked = verdicts_.find(topics); asked != verdicts_.end()) {
      asked->second = is_allowed;
    }
  }

  [[nodiscard]] bool has_asked(std::string_view topics) const { return verdicts_.contains(topics); }
  [[nodiscard]] bool is_full() const { return bytes_ >= kBytesMax; }
  void forget() {
    verdicts_.clear();
    bytes_ = 0;
  }

 private:
  static constexpr std::size_t kEntryBytes = 80;
  static constexpr std::size_t kBytesMax = std::size_t{32} << 10U;

  Port& port_;
  const MqttId id_;
  std::uint32_t rules_version_ = 0;
  std::map<std::string, std::optional<bool>, std::less<>> verdicts_;
  std::size_t bytes_ = 0;
};

}  // namespace godwit::amqp
