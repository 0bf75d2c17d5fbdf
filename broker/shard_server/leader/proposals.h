// Proposals are the commands of a leader on their way through the log.
//
//   commands ──► waiting ─┬─► one entry ──► in flight ──► applied
//   this process's lane ──┘
//
// An entry collects everything that arrived while the previous entries were being written.
//
// Owned by a leadership, used on its thread. Pure.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "broker/shard/shard.h"
#include "broker/shard_server/client/lane.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/leader/pending_request.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

class Proposals {
 public:
  Proposals(const ServerLimits& limits, Lane& lane, bool is_clustered)
      : limits_(limits), lane_(lane), is_clustered_(is_clustered) {}

  // Returns true if too much waits already to accept a command of this size.
  [[nodiscard]] bool is_full_for(std::size_t bytes) const {
    return waiting_.size() >= limits_.waiting_requests_max ||
           (waiting_bytes_ + bytes > limits_.waiting_bytes_max && !waiting_.empty());
  }
  // Queues a command for the log, however much waits.
  void add(records::Command command, PendingRequest request = {});
  // Queues a command that is all the work that an entry should have.
  void add_filling(records::Command command) {
    add(std::move(command));
    waiting_.back().fills_entry = true;
  }
  [[nodiscard]] bool has_cut_batch() const { return !waiting_.empty() && waiting_.front().is_cut; }
  // Sets this process's lane and these of the waiting lane batches aside, until `release_batches`.
  void hold_batches(const std::function<bool(const records::PublishBatch&)>& is_held);
  void release_batches();
  // Returns when the waiting commands need an entry: at once, unless all are acknowledgements that
  // nothing waits for. Returns kNever if no command waits.
  [[nodiscard]] Instant due(shard::Sessions& sessions, Instant now);
  // Returns the last result of `due` for acknowledgements that still wait, or kNever.
  [[nodiscard]] Instant acks_due() const { return acks_due_; }
  void hurry_acks(Instant now) { acks_due_ = now; }
  // Marks the command that was added last as a lane batch that has waited for a beat.
  void note_beat() { waiting_.back().is_on_beat = true; }
  // Returns whether only messages that have waited for a beat need the next entry.
  [[nodiscard]] bool is_on_beat(shard::Sessions& sessions) const;
  // Makes `due` look at all acknowledgements again, because an entry may have filled a window.
  void review_acks() { patient_ = 0; }
  // Appends the large payloads of the waiting commands.
  void add_refs(records::PayloadRefs& refs) const;

  [[nodiscard]] bool empty() const { return waiting_.empty() && in_flight_.empty(); }
  // Returns true if something waits that `due` has not found to have time.
  [[nodiscard]] bool has_urgent() const { return waiting_.size() > patient_ || lane_.has_unsent(); }
  // Returns true if the next entry would be full.
  [[nodiscard]] bool has_much_waiting() const {
    return waiting_bytes_ + (lane_.has_unsent() ? lane_.bytes() : 0) >= limits_.entry_bytes_max;
  }
  [[nodiscard]] std::size_t entries_in_flight() const { return in_flight_.size(); }
  [[nodiscard]] std::size_t bytes_in_flight() const { return bytes_in_flight_; }

  // Moves waiting commands into the entry, in order and as far as there is room. Broadcasts are
  // cut into slices unless `sliced` is null.
  void fill(records::Entry& entry, shard::Shard* sliced, Instant now);
  // Notes the position and the size of the entry that was filled last.
  void proposed(raft::LogPosition at, std::size_t bytes);

  struct InFlight {
    raft::LogPosition at;
    std::size_t bytes = 0;
    std::vector<PendingRequest> requests;
  };
  // Removes and returns the entry that was proposed at this index, if there is one.
  [[nodiscard]] std::optional<InFlight> take_applied(raft::LogIndex index);
  // Gives up every request, and makes the lane send its messages again.
  void abandon(Answers& answers);

 private:
  struct Waiting {
    records::Command command;
    PendingRequest request;
    // The lane's messages before this sequence number enter the log before the command.
    records::LaneSequence lane_end;
    bool is_cut = false;  // The command is a part of a lane batch, and nothing may come in between.
    bool fills_entry = false;
    bool is_on_beat = false;
  };

  // Puts the parts of a lane batch in front of all that waits.
  void put_first(std::vector<records::Command> parts);
  void cut_first(shard::Shard& shard);
  // Lets this process's lane follow each broadcast of another, so that it cannot starve.
  void give_lane_its_turn(const records::PublishSlice& after, Instant now);
  // Returns false if the entry has no room for the lane afterwards.
  bool fill_waiting(records::Entry& entry, shard::Shard* sliced, Instant now);

  const ServerLimits& limits_;
  Lane& lane_;
  const bool is_clustered_;
  std::deque<Waiting> waiting_;
  std::vector<Waiting> held_;
  std::size_t waiting_bytes_ = 0;
  std::size_t patient_ = 0;  // So many commands at the front of `waiting_` have time.
  Instant acks_due_ = kNever;
  std::vector<PendingRequest> filled_;  // Requests of the entry that is being proposed.
  std::deque<InFlight> in_flight_;
  std::size_t bytes_in_flight_ = 0;
};

}  // namespace godwit::shard_server
