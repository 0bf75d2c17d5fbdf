// A Link connects this node to one other node. It dials the address, opens one stream of each kind,
// and starts again when any of them ends. It is private to the room.
//
//   resting ──► dialing ──► up ──► closing ──► resting, for a while
//                  └────────────────▲
//
// The peer thread owns and uses the link, and destroys it only when it is resting.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>

#include "cluster/peer/flow/backoff.h"
#include "cluster/peer/outgoing_stream.h"
#include "cluster/peer/security/seats.h"

namespace godwit::peer {

// NOLINTNEXTLINE(cppcoreguidelines-virtual-class-destructor): the class is final.
class Link final : public OutgoingStream::Owner {
 public:
  // The link dials at the next call of look().
  Link(Common& common, std::string address, Seat seat);

  // Returns the node at the other end, or nothing if the link is not up.
  [[nodiscard]] std::optional<NodeId> node() const;
  void send(StreamKind stream, SendToken token, Bytes frames);

  void look(Instant now);
  void pulse();
  // Dials again if the other node is no longer what it was accepted as, or if `is_renamed`: the
  // other node then knows this one by a former id.
  void review(bool is_renamed);
  // Closes the link permanently; it does not dial again.
  void close();
  [[nodiscard]] bool is_closed() const { return closed_; }
  [[nodiscard]] bool is_over() const { return closed_ && state_ == State::kResting; }
  [[nodiscard]] const std::string& address() const { return address_; }

 private:
  enum class State : std::uint8_t { kResting, kDialing, kUp, kClosing };

  Result<void, Refusal> greeted(const Hello& hello) override;
  void over() override;

  void dial();
  void close_streams();
  void rest();
  // Returns the other node as the Receiver knows it.
  [[nodiscard]] Identity known_peer() const;
  void report_failed_dial();
  void set_refused(bool is_refused);
  [[nodiscard]] std::string why() const;

  Common& common_;
  const std::string address_;
  const Seat seat_;  // It keeps the address at this thread.
  Backoff backoff_;
  State state_ = State::kResting;
  bool closed_ = false;
  bool was_up_ = false;
  bool is_refused_ = false;  // The other node refused the last dial.
  RepeatFilter failed_dials_;
  // The time to dial while resting, or the time to give up while dialing.
  Instant deadline_;
  std::array<std::unique_ptr<OutgoingStream>, kStreams> streams_;
  std::optional<Identity> peer_;  // The identity from the first Hello that was accepted.
  NodeId as_;                     // Roster::Accepted::as.
  bool is_reviewed_ = false;      // `review` has closed the streams, so the dial has not failed.
};

}  // namespace godwit::peer
