// The Topic Aliases of one connection (MQTT 5.0, 3.3.2.3.4): those that the client has set, and
// those that the broker has set. The two tables are independent, and both end with the connection.
//
// The tables are bounded in entries (Topic Alias Maximum) and in bytes, as a topic may have 64 KiB.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/mqtt/text/topic.h"

namespace godwit::front {

// The aliases that the client has set.
class InboundAliases {
 public:
  // Sets or replaces an alias (E-044). Returns false and changes nothing if the topics would exceed
  // `bytes_max` bytes. `alias` is between 1 and the announced maximum.
  [[nodiscard]] bool set(std::uint16_t alias, mqtt::TopicName topic, std::size_t bytes_max);
  // Returns the topic, which is empty if the alias is not set. It is valid until the next `set`.
  [[nodiscard]] mqtt::TopicName find(std::uint16_t alias) const;
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  std::vector<std::string> topics_;  // The topic of alias n is at n - 1; empty means not set.
  std::size_t bytes_ = 0;
};

// The aliases that the broker has set. Topics get aliases in the order of first use. A full table
// does not change, and further topics are sent without an alias (E-047).
class OutboundAliases {
 public:
  // `maximum` is the lower of the client's Topic Alias Maximum and the broker's.
  OutboundAliases(std::uint16_t maximum, std::size_t bytes_max)
      : maximum_(maximum), bytes_max_(bytes_max) {}

  struct Use {
    std::uint16_t alias = 0;  // 0 means that no alias is available.
    bool known = false;       // If false, the packet must carry both the topic and the alias.
  };
  [[nodiscard]] Use look_up(mqtt::TopicName topic) const;
  // Records an alias when the packet that announces it is sent.
  void set(mqtt::TopicName topic, std::uint16_t alias);
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  // The map is ordered, because publishers choose the topics and could make hashes collide.
  std::map<std::string, std::uint16_t, std::less<>> aliases_;
  std::uint16_t maximum_;
  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
};

struct TopicAliases {
  // Both limits apply to the outbound table.
  TopicAliases(std::uint16_t maximum, std::size_t bytes_max) : outbound(maximum, bytes_max) {}

  InboundAliases inbound;
  OutboundAliases outbound;

  [[nodiscard]] std::size_t bytes() const { return inbound.bytes() + outbound.bytes(); }
};

}  // namespace godwit::front
