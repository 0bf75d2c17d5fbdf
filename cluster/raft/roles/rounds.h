// The leader's rounds of messages. Replies from a quorum prove that the leader still led when the
// round began. Reads (ReadIndex, thesis section 6.4), check-quorum (section 6.2) and the lease
// (section 6.4.1) all rely on this proof.
//
// The leader owns this object and uses it on its thread.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "base/time.h"
#include "cluster/raft/types/ids.h"

namespace godwit::raft {

class Rounds {
 public:
  // Leadership began at `now`, confirmed by an election and not yet by a round.
  explicit Rounds(Instant now) : elected_at_(now) {}

  // Begins a round. Later messages carry its number.
  Round begin(Instant now);
  [[nodiscard]] Round current() const { return current_; }

  // Records that a quorum has answered `round`. A round that is already confirmed changes nothing.
  void confirmed(Round round);
  [[nodiscard]] Round confirmed() const { return confirmed_; }
  // Returns when the newest confirmed round began, or nothing if no round is confirmed.
  [[nodiscard]] std::optional<Instant> confirmed_at() const { return confirmed_at_; }
  // Returns confirmed_at(), or the time of the election if no round is confirmed.
  [[nodiscard]] Instant alive_at() const { return confirmed_at_.value_or(elected_at_); }

  // Adds a read, which waits for a round that has not begun yet.
  void add_read(ReadToken token);
  [[nodiscard]] std::size_t reads() const { return reads_.size(); }
  [[nodiscard]] bool wants_round() const { return wants_round_; }
  // Removes and returns the reads whose round is confirmed, in order.
  [[nodiscard]] std::vector<ReadToken> take_confirmed_reads();
  [[nodiscard]] std::vector<ReadToken> take_all_reads();

 private:
  struct Begun {
    Round round;
    Instant at;
  };
  struct Read {
    ReadToken token;
    Round round;
  };

  Instant elected_at_;
  Round current_;
  Round confirmed_;
  std::optional<Instant> confirmed_at_;
  std::deque<Begun> begun_;  // Unconfirmed rounds. A leader that confirms none steps down.
  std::deque<Read> reads_;
  bool wants_round_ = false;
};

}  // namespace godwit::raft
