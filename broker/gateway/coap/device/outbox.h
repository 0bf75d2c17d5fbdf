// An Outbox sends the confirmable messages to one device, one at a time, and repeats each until it
// is answered (RFC 7252 sections 4.2 and 4.7).
#pragma once

#include <optional>

#include "base/containers/fifo.h"
#include "broker/gateway/coap/common/context.h"
#include "broker/gateway/coap/device/observation.h"

namespace godwit::coap {

struct Outgoing {
  Bytes datagram;  // It gets its id when it is sent.
  Observation* observation = nullptr;
  bool completes = false;  // It has the last byte of the observation's message.
};

class Outbox {
 public:
  explicit Outbox(Context& context);

  void add(Context& context, Outgoing outgoing);
  // Sends what is due. Removes and returns a message if the device has answered none of its
  // repeats.
  [[nodiscard]] std::optional<Outgoing> advance(Context& context,
                                                const gateway::DatagramPeer& peer);
  // Removes the message that an ACK or a RST with this id answers.
  [[nodiscard]] std::optional<Outgoing> settle(Context& context, std::uint16_t id);
  void withdraw(Context& context, const Observation& observation);
  void clear(Context& context);

  [[nodiscard]] std::size_t size() const { return queue_.size(); }
  [[nodiscard]] Instant next_deadline() const;

 private:
  Outgoing take(Context& context, Outgoing* at);

  Fifo<Outgoing> queue_;
  std::size_t held_bytes_ = 0;
  Instant repeats_at_ = {};
  Instant next_id_at_ = Instant::min();
  std::uint16_t id_;
  std::uint8_t sends_ = 0;   // The first message was sent this often.
  std::uint8_t jitter_ = 0;  // It lengthens the timeouts of that message by up to a half.
};

}  // namespace godwit::coap
