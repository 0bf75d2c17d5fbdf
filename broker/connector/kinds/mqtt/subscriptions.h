// Subscriptions gives the remote session the filters of `in`, and takes away those of earlier
// definitions. It belongs to one connection, and has no socket.
//
// MQTT cannot list the filters of a session. So the identifier of each subscription holds the
// places of its wildcards, and with that the topic of a message shows the filter that brought it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/client.h"
#include "broker/connector/kinds/mqtt/inbound.h"
#include "broker/connector/kinds/mqtt/remote.h"

namespace godwit::bridge {

// Returns the Subscription Identifier, or 0 for a filter that is shared or has over 26 levels.
[[nodiscard]] std::uint32_t shape_of(mqtt::TopicFilter filter);
// Returns the filter of this shape that matches the topic, or an empty text.
[[nodiscard]] std::string filter_of(std::uint32_t shape, mqtt::TopicName topic);

class Subscriptions {
 public:
  Subscriptions(const Remote& remote, connector::Port& port, bool is_v5);

  [[nodiscard]] std::optional<outbound::Fault> send(client::Client& client, Instant now);
  [[nodiscard]] std::optional<outbound::Fault> answered(mqtt::PacketId id, mqtt::ReasonCode code);
  [[nodiscard]] bool are_granted() const { return sent_ == ways_.size() && asked_.empty(); }

  // Says whether the definition asks for this message, and notes an old filter that brought it.
  [[nodiscard]] Admission admission_of(const mqtt::Publish& message);

 private:
  static constexpr std::size_t kAskedMax = 8;
  static constexpr std::size_t kOldMax = 100;  // The next connection removes further ones.

  void note_old_filters(const mqtt::Publish& message);

  connector::Port& port_;
  const bool is_v5_;
  const bool copies_retained_;
  std::vector<connector::Way> ways_;  // Each has another filter.
  std::size_t sent_ = 0;
  std::map<std::uint16_t, std::size_t> asked_;  // It maps a packet id to a place in `ways_`.
  std::vector<std::string> old_;
  std::size_t removed_ = 0;
  bool has_warned_ = false;
};

}  // namespace godwit::bridge
