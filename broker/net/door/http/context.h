// The connections and clients of a door share this state. They never destroy each other or call the
// front's MQTT side: they put themselves on a list, which the door works off between two turns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "broker/front/delivery/gateway_port.h"
#include "broker/net/door/http/probe.h"
#include "broker/net/door/limits.h"

namespace godwit::net {

struct DoorContext {
  front::GatewayPort& port;
  DoorProbe probe;
  Instant now = {};
  std::string head = {};  // The head of each answer is made here.
  std::vector<front::ConnectionIndex> due_connections = {};
  std::vector<front::ConnectionIndex> due_clients = {};
  std::vector<front::ConnectionIndex> polled_clients = {};

  [[nodiscard]] const mqtt::CodecLimits& codec() const { return port.settings().limits.codec; }
  // Idle queues give their batches up beyond the budget. Requests are refused only when a message
  // of the largest size is held in addition.
  [[nodiscard]] bool is_over_budget(std::size_t margin = 0) const {
    return std::cmp_greater(
        probe.held_bytes.read(),
        port.settings().memory_budget_bytes / DoorLimits::kBudgetDivisor + margin);
  }
  [[nodiscard]] bool is_full() const { return is_over_budget(codec().maximum_packet_size); }
  // Changes one holder's share of the held bytes.
  void hold(std::size_t& share, std::size_t bytes) const {
    probe.held_bytes.add(static_cast<std::int64_t>(bytes) -
                         static_cast<std::int64_t>(std::exchange(share, bytes)));
  }
};

}  // namespace godwit::net
