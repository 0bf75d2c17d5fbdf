#pragma once

// Transfers fetches large payloads from other nodes, and answers their requests.
//
//   source ── piece 0, unasked: an offer ──► receiver
//          ◄─ want 1, want 2, … ────────────            a few at a time, as the disk takes them
//          ── piece 1, piece 2, … or lack ─►
//          ◄─ done ─────────────────────────            only after an offer of several pieces
//
// The source keeps no state, so any node that has the payload can continue a transfer. A note may
// be lost, repeated or late.
//
// Owned by Payloads, used on the shard server's thread. Pure.

#include <functional>
#include <list>
#include <map>
#include <set>

#include "broker/shard_server/payloads/payload_store.h"
#include "broker/shard_server/peers/peer_nodes.h"

namespace godwit::shard_server {

class Transfers {
 public:
  // No further piece is asked for or copied while so many bytes wait for the disk. This bounds what
  // the sync of a small entry has to write.
  static constexpr std::size_t kUnwrittenBytesMax = std::size_t{512} << 10U;

  // A fetch passes those for lower needs. Leases wait behind a peer batch.
  enum class Need : std::uint8_t { kNone, kSnapshot, kAppend, kPeerBatch };

  // Payloads for snapshots are fetched at the given rate.
  Transfers(PayloadStore& store, PeerNodes& peers, std::size_t copy_bytes_per_second,
            MetricSheet& metrics);

  // Offers a whole payload to the storage nodes that are reached and chosen, and returns them.
  std::set<NodeId> offer(const PayloadRef& ref, const std::function<bool(NodeId)>& is_chosen);
  // Fetches a payload because `from` has referred to it. Other nodes are asked if that one fails.
  void need(const PayloadRef& ref, NodeId from, Need need, Instant now, bool awaits_offer = true);
  [[nodiscard]] bool is_fetching(const PayloadRef& ref) const { return by_ref_.contains(ref); }

  void hear(NodeId from, const records::PayloadNote& note, Instant now);
  void unreachable(NodeId node);
  // Asks for the next pieces, and gives up sources that are silent.
  void advance(Instant now);
  [[nodiscard]] Instant next_deadline() const { return next_deadline_; }

 private:
  static constexpr std::uint32_t kAskedMax = 4;  // Pieces on their way from one node.
  // An offer is declined beyond these bounds. The payload is then fetched when it is needed.
  static constexpr std::size_t kOffersMax = 256;
  static constexpr std::size_t kOfferedBytesMax = std::size_t{32} << 20U;
  // A reference may overtake the offer, which travels on another stream.
  static constexpr Duration kOfferDelay = std::chrono::milliseconds(20);
  static constexpr Duration kPatience = std::chrono::seconds(2);  // It doubles with each silence.
  static constexpr unsigned kSilencesMax = 4;

  struct Fetch {
    PayloadRef ref;
    NodeId source;
    NodeId offered_by = {};
    Need need = Need::kNone;
    std::uint32_t asked = 0;  // The pieces before this one are here or were asked for.
    Instant begins = Instant::min();
    Instant deadline = kNever;  // It is set while pieces are on their way.
    unsigned silences = 0;
    std::set<NodeId> lacking = {};
  };
  using Place = std::list<Fetch>::iterator;

  [[nodiscard]] Place find_or_add(const PayloadRef& ref, NodeId source);
  void take_piece(NodeId from, const records::PayloadNote& note, Instant now);
  void send_piece(NodeId to, const PayloadRef& ref, std::uint32_t piece);
  void ask(Fetch& fetch, std::uint32_t& on_their_way, Instant now);
  // Goes on with the next node that may have the payload, or ends the fetch.
  void change_source(Place fetch);
  void end(Place fetch);
  void send(NodeId to, records::PayloadNote note);

  PayloadStore& store_;
  PeerNodes& peers_;
  const std::size_t copy_bytes_per_second_;
  Instant next_copy_ = Instant::min();
  Metric& declined_;
  Metric& failed_;
  std::list<Fetch> fetches_;  // The oldest is first.
  std::map<PayloadRef, Place> by_ref_;
  Instant next_deadline_ = kNever;
};

}  // namespace godwit::shard_server
