// The port from the streams to the rest of the node.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/peer/flow/send_queue.h"
#include "cluster/peer/wire/frame.h"
#include "cluster/peer/wire/hello.h"
#include "cluster/peer/wire/refusal.h"

namespace godwit::peer {

// One batch. It can be moved but not copied, because `frames` are views into `bytes`.
struct Received {
  Received() = default;
  Received(Received&&) = default;
  Received& operator=(Received&&) = default;
  Received(const Received&) = delete;
  Received& operator=(const Received&) = delete;
  ~Received() = default;

  NodeId from;
  Id process{};              // Process id of the sending node.
  std::string_view address;  // Its address, which is valid during the call of the Receiver.
  StreamKind stream = StreamKind::kRaft;
  Bytes bytes;
  std::vector<Frame> frames;
};

enum class Outcome : std::uint8_t {
  kDelivered,     // The peer's process has accepted the frames.
  kLost,          // The stream ended first: the peer may or may not have the frames.
  kNotConnected,  // Nothing was sent.
  kNoRoom,        // Nothing was sent: the send queue of this stream is full.
  kTooLarge,      // Nothing was sent, and a retry would fail too.
  kCount,
};
inline constexpr std::size_t kOutcomes = static_cast<std::size_t>(Outcome::kCount);
[[nodiscard]] std::string_view name_of(Outcome outcome);

struct Sent {
  NodeId to;
  StreamKind stream = StreamKind::kRaft;
  SendToken token;
  Outcome outcome = Outcome::kLost;
};

// The peer threads call these methods, several at once. One thread reports all that happens on the
// streams to and from an address. It serves other peers too, so each method only posts to a mailbox
// and returns.
class Receiver {
 public:
  virtual ~Receiver() = default;

  // Returns false if there is no room. `received` is then unchanged and is offered again soon.
  // Meanwhile that stream is not read, and its sender runs out of credit.
  [[nodiscard]] virtual bool receive(Received& received) = 0;
  // Reports the outcome of every send exactly once, and those of one stream in order.
  virtual void sent(const std::vector<Sent>& outcomes) = 0;
  // Reports that all streams to a node are open for sending. `version` is the peer version to use.
  // For a guest, `peer.node` is the id under which it is known here (settings.h).
  virtual void peer_up(const Identity& peer, std::uint32_t version) = 0;
  // Reports that the streams to a node have ended, after the outcomes of all pending sends. A node
  // that comes back with another process id has restarted.
  virtual void peer_down(const Identity& peer) = 0;
  // Reports a dial that has failed, with the refusal of either side if there was one.
  virtual void dial_failed(const std::string& address, std::optional<Refusal> why) = 0;
};

}  // namespace godwit::peer
