// A Mount is the prefix of one client's topics. It turns the client's topics and filters into those
// of the broker, and back. A text that it cannot mount stays as it is, and begins with `$`. No
// mount begins so, and so the text is outside.
//
// The class is a pure value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/mqtt/text/topic.h"
#include "broker/tenancy/definition.h"

namespace godwit::tenancy {

class Mount {
 public:
  // `client_id` is the client's own. The error is a clause for the client.
  [[nodiscard]] static Result<Mount, std::string_view> make(const Definition& definition,
                                                            std::string_view client_id,
                                                            std::string_view user_name);

  [[nodiscard]] std::string_view prefix() const { return prefix_; }
  [[nodiscard]] std::uint16_t levels() const { return levels_; }

  // With `has_delays`, a topic below $delayed/ has its inner topic mounted.
  [[nodiscard]] std::string topic(std::string_view own, bool has_delays) const;
  // With `has_queues`, $queue/FILTER stands for a shared subscription.
  [[nodiscard]] std::string filter(std::string_view tenant, mqtt::TopicFilter own,
                                   bool has_queues) const;

  // Says whether the client has a name for this topic of the broker, or for this pattern.
  [[nodiscard]] bool contains(std::string_view text) const {
    return text.size() > prefix_.size() && text[prefix_.size()] != '$' && text.starts_with(prefix_);
  }
  // Returns the client's name for a message or mark of a history, or nothing for another topic.
  [[nodiscard]] std::optional<std::string> own_of_history(std::string_view topic) const;

  friend bool operator==(const Mount&, const Mount&) = default;

 private:
  explicit Mount(std::string prefix);
  // Puts the prefix behind so many levels, unless nothing or a `$` follows them.
  [[nodiscard]] std::string behind(std::string_view text, std::size_t levels) const;

  std::string prefix_;
  std::uint16_t levels_;
};

}  // namespace godwit::tenancy
