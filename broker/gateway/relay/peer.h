// A Peer is a client that the child knows. It holds one of the node's places until its socket is
// closed, the child has forgotten it, and its channels have ended. The relay owns it.
#pragma once

#include <optional>
#include <string>

#include "broker/gateway/relay/channel.h"

namespace godwit::relay {

class Peer {
 public:
  // Tells the child of the socket.
  Peer(Context& context, PeerId id, front::ConnectionIndex socket, std::uint16_t listener);
  Peer(const Peer&) = delete;
  Peer& operator=(const Peer&) = delete;

  // Passes the client's bytes on. Returns true if the socket now waits for `end_wait`, because the
  // pair has a backlog.
  [[nodiscard]] bool receive(ByteView input);
  void end_wait();
  // Reports that the socket is lost or closed.
  void socket_ended();

  // Takes a frame of the child. The relay closes the socket before a kForget.
  [[nodiscard]] Result<void, Violation> take(const Frame& frame);
  // Ends all channels at once, and makes the child forget the peer.
  void end();

  // No event reports that a socket has taken output, so the relay asks while credit is owed.
  [[nodiscard]] bool owes_credit() const { return socket_ && owed_ >= Window::kCreditMin; }
  [[nodiscard]] bool can_give_credit() const;
  void give_credit();

  [[nodiscard]] bool is_finished() const { return is_forgotten_ && channels_.empty(); }
  [[nodiscard]] std::optional<front::ConnectionIndex> socket() const { return socket_; }
  [[nodiscard]] std::size_t channel_count() const { return channels_.size(); }
  [[nodiscard]] std::size_t held_bytes() const;
  [[nodiscard]] const std::string& address() const { return address_; }
  [[nodiscard]] Instant came_at() const { return came_at_; }
  [[nodiscard]] Instant ends_by() const { return ends_by_; }
  // Postpones the end of a peer that has gone, while its messages still wait for its rate.
  void stay_if_slowed();

 private:
  [[nodiscard]] Result<void, Violation> open(ChannelId channel);
  [[nodiscard]] Result<void, Violation> take_for_socket(const Frame& frame);
  void set_reading();

  Context& context_;
  const PeerId id_;
  std::optional<front::ConnectionIndex> socket_;
  const std::uint16_t listener_;
  const bool answered_early_;
  const std::string address_;
  const std::string certificate_name_;
  const std::string certificate_chain_;
  const Instant came_at_;
  Instant ends_by_ = kNever;
  Channel::List channels_;
  std::size_t owed_ = 0;       // The child has had no credit for these bytes.
  std::size_t under_way_ = 0;  // The child has given no credit for these bytes.
  bool waits_ = false;
  bool is_forgotten_ = false;
};

}  // namespace godwit::relay
