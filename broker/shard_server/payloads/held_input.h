#pragma once

// HeldInput keeps back what another node has sent until the large payloads that it refers to are
// here (P-23). So no other code ever meets a reference without its payload.
//
// Raft and the peer sessions see only a slow network, or one that loses a message if a payload
// cannot be had. The peer batches of a node keep their order, and so do its appends to one group.
// Heartbeats and other groups pass.
//
// Owned by Payloads, used on the shard server's thread. Pure.

#include <deque>
#include <map>
#include <variant>
#include <vector>

#include "broker/shard_server/payloads/transfers.h"

namespace godwit::shard_server {

// These return the payloads that a shard's entry, or the entries of a Raft message, refer to.
[[nodiscard]] PayloadRefs refs_of(const raft::Entry& entry);
[[nodiscard]] PayloadRefs refs_of(const raft::Message& message);

class HeldInput {
 public:
  // The chunk of a snapshot is staged at once. Only the word that asks for the next one waits.
  using Input = std::variant<raft::Message, records::PeerBatch, ChunkTaken>;
  struct Released {
    NodeId from;
    Input input;
    bool is_whole = true;  // If this is false, a payload is missing and the input must not be used.
  };

  HeldInput(PayloadStore& store, Transfers& transfers, MetricSheet& metrics);

  // Each of these returns true if it has taken the input away.
  [[nodiscard]] bool holds(NodeId from, raft::Message& message, Instant now);
  [[nodiscard]] bool holds(NodeId from, records::PeerBatch& peer_batch, Instant now);
  [[nodiscard]] bool holds(ChunkTaken taken, PayloadRefs refs, Instant now);
  // Takes what may go ahead out of the last peer batch of a node, which is held. Its leases are
  // only copied.
  [[nodiscard]] records::PeerBatch take_leases_of(NodeId from);

  [[nodiscard]] std::vector<Released> take_released();
  // Drops the appends and peer batches of a node, which sends them again.
  void unreachable(NodeId node);

 private:
  // Further input is dropped. Raft's window and that of a peer session bound the bytes.
  static constexpr std::size_t kAppendsMax = 32;
  static constexpr std::size_t kPeerBatchesMax = 16'384;

  // Input of one line stays in order.
  struct Line {
    NodeId from;
    Transfers::Need kind = Transfers::Need::kNone;
    std::uint64_t which = 0;                                      // The group or the snapshot.
    friend auto operator<=>(const Line&, const Line&) = default;  // NOLINT(modernize-use-nullptr)
  };
  struct Held {
    Input input;
    PayloadRefs refs;
  };

  template <class Kind>
  bool hold(const Line& line, Kind& input, PayloadRefs refs, Instant now);
  void forget(const Held& held);

  PayloadStore& store_;
  Transfers& transfers_;
  Metric& count_;
  std::map<Line, std::deque<Held>> lines_;
};

}  // namespace godwit::shard_server
