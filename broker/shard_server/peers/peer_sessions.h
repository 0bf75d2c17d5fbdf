// Exchanges peer batches between this process and the processes of other nodes. The next batch for
// a node is its draft, which grows during a turn and is sent at the end of the turn, unless
// all its content can wait for company.
//
// A peer session is a sequence of batches that are read in order and without gaps. Its number is
// the peer epoch. When a batch may be lost, the writer begins a new peer session, and sends only an
// empty first batch until the peer confirms it. The peer session is then open, and both sides
// resend whatever is pending.
//
//   writer: new peer epoch ── batch 1, empty ─────────────────────► reader
//   writer: open ◄─────────── next batch, `hears` = that epoch ──── reader
//
// Each batch acknowledges the batches that its writer has read. While too many bytes are
// unacknowledged, the draft waits and grows. QoS 0 messages for the peer's clients are then
// dropped, and leases overtake the draft.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "base/encoding/edge_ids.h"
#include "base/time.h"
#include "broker/shard_server/peers/delay.h"
#include "broker/shard_server/peers/peers.h"

namespace godwit::shard_server {

class PeerSessions {
 public:
  // The first peer batch is resent at this interval until the peer answers.
  static constexpr Duration kRetryInterval = std::chrono::milliseconds(100);
  // This limits the bytes of messages, filters and the like that a node has not acknowledged.
  static constexpr std::size_t kUnreadBytesMax = std::size_t{8} << 20U;
  // This limits one peer batch, unless a single message is longer. Together with the unacknowledged
  // bytes, it is less than a stream between nodes holds (peer::Settings).
  static constexpr std::size_t kBatchBytesMax = std::size_t{4} << 20U;
  // After reading this many bytes, this side acknowledges them even if it has nothing else to send.
  static constexpr std::size_t kUntoldBytesMax = std::size_t{256} << 10U;

  explicit PeerSessions(const records::LaneId& self, Duration link_delay = {})
      : self_(self), link_delay_(link_delay) {}

  // The partners are the other members of the cluster.
  void add(NodeId node) { partners_.try_emplace(node); }
  void remove(NodeId node) { partners_.erase(node); }

  [[nodiscard]] std::vector<NodeId> partners() const;

  // Returns the draft for that node. It is sent at the end of the turn if the peer session is open.
  // A shard may still name a node that is no partner any more, or not yet; that draft is dropped.
  [[nodiscard]] records::PeerBatch& to(NodeId node);
  [[nodiscard]] bool is_open(NodeId node) const;
  [[nodiscard]] bool has_edge_nodes() const {
    return !partners_.empty() && is_edge(partners_.rbegin()->first);
  }
  // Returns the bytes that a partner has been sent and has not acknowledged.
  [[nodiscard]] std::size_t unread_bytes(NodeId node) const {
    return partners_.at(node).unread_bytes;
  }
  // Returns whether the peers have acknowledged all batches that have a weight (batch_pieces.h).
  [[nodiscard]] bool is_all_read() const {
    return std::ranges::all_of(partners_,
                               [](const auto& one) { return one.second.unread.empty(); });
  }
  // Adds a message for the clients of that node. Returns false and drops the message if too many
  // bytes are in flight or the peer session is not open.
  [[nodiscard]] bool bring(NodeId node, const std::string& record, std::uint32_t hand_ons = 0);
  // Adds a message that node `by` relays to a node which this process cannot reach (P-20). Returns
  // false in the same cases.
  [[nodiscard]] bool bring(NodeId by, records::Relayed message);
  // Returns the peer epoch that a relayed message to that node carries.
  [[nodiscard]] std::uint64_t peer_epoch_with(NodeId node) const;
  // Checks a relayed message. Returns false if it must be dropped, because something newer from its
  // writer may have been read. Once it is accepted, the writer's older direct batches are ignored.
  [[nodiscard]] bool hear(const records::Relayed& message);
  // Returns all cutoffs that this process knows. Each peer batch takes the new ones along (P-27).
  [[nodiscard]] records::CutoffTable& cutoffs() { return cutoffs_; }
  [[nodiscard]] records::ParkedTable& parked() { return parked_; }  // Likewise (P-30).
  [[nodiscard]] const records::ParkedTable& parked() const { return parked_; }
  // Returns whether the peer batch belongs to the open peer session.
  [[nodiscard]] bool is_current(NodeId from, const records::PeerBatch& peer_batch) const;
  // Begins a new peer session, because a peer batch to that node may be lost.
  void lost(NodeId node);

  struct Heard {
    bool in_order = false;            // If false, the peer batch must be ignored.
    bool opens = false;               // Both sides restart before this peer batch is read.
    std::chrono::milliseconds age{};  // Time for which the peer batch was delayed.
  };
  [[nodiscard]] Heard hear(NodeId from, const records::PeerBatch& peer_batch, Instant now);

  // Finishes the drafts that have content or must be sent even when empty.
  void take(Instant now, std::vector<BatchTo>& peer_batches);
  // Returns when a peer batch is next due even if there is nothing new to send.
  [[nodiscard]] Instant next_deadline() const;

 private:
  struct Partner {
    records::PeerBatch draft;
    std::uint64_t ours = 1;          // The peer epoch in which this side writes.
    std::uint64_t written = 0;       // Number of peer batches written in `ours`.
    bool is_heard = false;           // The peer has read the first peer batch of `ours`.
    records::LaneId process;         // The peer's process.
    std::uint64_t theirs = 0;        // The peer epoch in which the peer writes; 0 after a gap.
    std::uint64_t read = 0;          // Number of peer batches read in `theirs`.
    std::uint64_t relayed = 0;       // The highest number of a relayed message of that process.
    std::uint64_t cutoffs_told = 0;  // A cursor in the table, for this peer session.
    std::uint64_t parked_told = 0;
    Delay delay;
    // Whatever confirms this peer batch of `ours` was written after `timed_at`; 0 means none.
    std::uint64_t timed = 0;
    Instant timed_at;
    bool is_over = false;      // A relayed message is newer than all peer batches of `theirs`.
    bool owes_answer = false;  // The peer waits to learn whether its batches are read.
    Instant next_try = Instant::min();
    Instant waits_until = kNever;  // It is set while the draft waits for company.

    struct Written {
      std::uint64_t number;
      std::size_t bytes;
    };
    std::deque<records::PeerBatch> unsent;  // Remaining pieces of a long draft.
    std::deque<Written> unread;             // Sent peer batches that are not acknowledged yet.
    std::size_t unread_bytes = 0;
    std::size_t brought_bytes = 0;  // Bytes that `bring` has added to the draft.
    std::size_t untold_bytes = 0;   // Bytes read from the peer and not acknowledged yet.

    [[nodiscard]] bool has_news() const { return !unsent.empty() || !draft.empty(); }
    void begin_anew();
    void hear_first(const records::PeerBatch& first);
    void confirm_up_to(std::uint64_t last);
    void time_round_trip(const records::PeerBatch& reply, std::size_t weight, Instant now);
  };

  // Returns null if too many bytes are in flight to that node or the peer session is not open.
  [[nodiscard]] Partner* with_room(NodeId node);
  // Returns whether the partner may get a batch now, and sets its timers for the next one.
  [[nodiscard]] bool is_due(Partner& partner, bool owes_word, Instant now) const;
  [[nodiscard]] records::PeerBatch write(Partner& partner, records::PeerBatch peer_batch) const;

  const records::LaneId self_;
  const Duration link_delay_;
  std::map<NodeId, Partner> partners_;
  records::CutoffTable cutoffs_;
  records::ParkedTable parked_;
  records::PeerBatch dropped_;
};

}  // namespace godwit::shard_server
