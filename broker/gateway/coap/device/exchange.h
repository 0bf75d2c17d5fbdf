// An Exchange is what the answer to a request needs. `respond` needs no other state, and is the one
// place that keeps a forged request from causing more traffic than it took (RFC 9175 section 2.4).
#pragma once

#include <optional>

#include "broker/gateway/coap/common/context.h"

namespace godwit::coap {

// Our confirmable messages have ids below this one, and the others have the rest.
inline constexpr std::uint16_t kConfirmableIds = 0xF000;

struct Exchange {
  Head head;
  std::uint64_t hash = 0;  // It covers the peer and the whole datagram.
  std::size_t request_bytes = 0;
  Instant received = {};
  std::optional<Block> block1 = {};
  std::uint8_t no_response = 0;
  bool is_acknowledged = false;  // An empty ACK is sent, so the response is a message of its own.

  [[nodiscard]] bool is_confirmable() const { return head.type == Type::kConfirmable; }
  [[nodiscard]] bool wants(const Response& response) const {
    return (no_response & 1U << (class_of(response.code) - 1)) == 0;
  }
  // Returns the response to a publish, a block or a deregistration that has succeeded.
  [[nodiscard]] Response success() const;
};

struct Addressee {
  const gateway::DatagramPeer& peer;
  bool is_proven;  // The peer has shown that it receives what is sent to its address.
};

void send_empty(Context& context, const gateway::DatagramPeer& peer, Type type, std::uint16_t id);
// Returns false if a challenge went out instead.
bool respond(Context& context, Addressee to, const Exchange& exchange, const Response& response);
// Asks the peer to repeat its request with an Echo option.
void challenge(Context& context, const gateway::DatagramPeer& peer, const Exchange& exchange);
[[nodiscard]] bool is_valid_echo(const Context& context, const gateway::DatagramPeer& peer,
                                 std::uint32_t echo);

}  // namespace godwit::coap
