// The connections and clients of the door share this state.
#pragma once

#include <string>

#include "broker/gateway/http/limits.h"
#include "broker/gateway/http/probe.h"
#include "broker/gateway/local/local_clients.h"
#include "broker/http/writer.h"

namespace godwit::door {

struct Context {
  gateway::LocalClients& clients;
  Probe probe;
  gateway::NodeCount held_by_node;
  front::GatewayPort& port = clients.port();
  gateway::Budget budget = {port.settings(), probe.held_bytes, held_by_node};
  gateway::DueList due = {};            // These connections go on in the next turn.
  Instant keys_until = Instant::min();  // The requests with a key have used up the time until then.
  http::DateField date = {};
  std::string head = {};  // The head of each answer is made here.

  [[nodiscard]] Instant now() const { return clients.now(); }
  [[nodiscard]] const mqtt::CodecLimits& codec() const { return port.settings().limits.codec; }
};

}  // namespace godwit::door
