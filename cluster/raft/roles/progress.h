// The leader's replication state for one peer, with its flow control (thesis, section 10.2.1).
//
//              rejection, silence, nothing is known
//        ┌──────────────────────────────────────────────┐
//        ▼                     accepted                  │
//   ┌─────────┐ ──────────────────────────────────► ┌───────────┐
//   │  probe  │ one append, then wait               │ replicate │ pipelined, bounded
//   └─────────┘ ◄─────── entries read back ──┐      └───────────┘
//        │  │                                │            │
//        │  └── next is on disk only ──► ┌───────┐ ◄──────┘
//        │                               │ fetch │
//        │                               └───────┘
//        └── next is gone ──► ┌──────────┐
//                             │ snapshot │ until it was sent and answered, or failed
//                             └──────────┘
//
// The leader owns this object and uses it on its thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

#include "cluster/raft/types/ids.h"
#include "cluster/raft/types/options.h"

namespace godwit::raft {

enum class ProgressState : std::uint8_t { kProbe, kReplicate, kFetch, kSnapshot };

class Progress {
 public:
  // The peer's log is not known yet, so `next_index` is a guess.
  Progress(ReplicaId replica, LogIndex next_index) : replica_(replica), next_(next_index) {}

  [[nodiscard]] ReplicaId replica() const { return replica_; }
  [[nodiscard]] ProgressState state() const { return state_; }
  // The peer's log is durable and matches the leader's up to this index.
  [[nodiscard]] LogIndex match() const { return match_; }
  // The first entry to send.
  [[nodiscard]] LogIndex next_index() const { return next_; }
  [[nodiscard]] Round answered() const { return answered_; }
  [[nodiscard]] bool counts() const { return counts_; }
  [[nodiscard]] LogIndex told_commit() const { return told_commit_; }
  [[nodiscard]] std::size_t in_flight_bytes() const { return in_flight_bytes_; }
  [[nodiscard]] std::size_t in_flight() const { return in_flight_.size(); }

  // Returns whether an append may be sent now.
  [[nodiscard]] bool may_send(const Options& options) const;

  // --- sending ---------------------------------------------------------------------------------

  // Records an append sent in `round`, with entries up to `last`; `bytes` is 0 if it had none.
  void sent(LogIndex last, std::size_t bytes, Round round);
  void told_commit(LogIndex commit) { told_commit_ = commit; }
  // Enters the fetch state. Appends are sent only in the states probe and replicate.
  void fetch();
  // Returns to the state before the fetch, because the entries have been read.
  void fetched() { state_ = resume_; }
  void await_snapshot() { state_ = ProgressState::kSnapshot; }
  // Records that a snapshot up to `last` was sent, or failed (0). Probing resumes when the peer
  // next replies.
  void snapshot_done(LogIndex last);
  // Enters the probe state: one append at a time, starting after `match` or at `next_index`.
  void probe();
  void probe_from(LogIndex next_index);

  // --- replies ---------------------------------------------------------------------------------

  // Records a reply to `round`. `counts` is the flag in that reply.
  void heard(Round round, bool counts);
  // Records that the peer's log is durable up to `match`; `current` is the leader's newest round.
  // Returns whether the match index rose.
  bool matched(LogIndex match, Round current);
  // Allows another probe if the answered `round` began after the last probe, which may be lost.
  void retry_probe(Round round);
  // Returns whether a rejection is current, and not a stale reply about an index that is settled.
  [[nodiscard]] bool rejection_is_news(LogIndex rejected) const;
  // Returns whether appends were lost: everything before next_index was sent before `round`, but
  // the reply to that round says that the peer's log matches ours only up to `received`.
  [[nodiscard]] bool lost_tail(Round round, LogIndex received) const;
  // Returns whether the peer has lost entries that it acknowledged (P-13): `round` began after
  // `match` was known, but the reply says that the peer's log ends before `match`.
  [[nodiscard]] bool forgot(Round round, LogIndex last) const;
  void cast_out() { counts_ = false; }

 private:
  struct InFlight {
    LogIndex last;
    std::size_t bytes;
  };

  ReplicaId replica_;
  ProgressState state_ = ProgressState::kProbe;
  ProgressState resume_ = ProgressState::kProbe;  // The state to return to after a fetch.
  bool probe_sent_ = false;                       // A probe is waiting for its reply.
  bool counts_ = true;
  LogIndex match_;
  LogIndex next_;
  LogIndex told_commit_;
  Round answered_;
  Round append_round_;  // The current round when the last append was sent.
  Round match_round_;   // The newest round when `match_` became known.
  std::deque<InFlight> in_flight_;
  std::size_t in_flight_bytes_ = 0;
};

}  // namespace godwit::raft
