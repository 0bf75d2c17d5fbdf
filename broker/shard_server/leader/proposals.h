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

#include "broker/shard_server/client/lane.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/leader/pending_request.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

class Proposals {
 public:
  Proposals(const ServerLimits& limits, Lane& lane) : limits_(limits), lane_(lane) {}

  // Returns true if too much waits already to accept a command of this size.
  [[nodiscard]] bool is_full_for(std::size_t bytes) const {
    return waiting_.size() >= limits_.waiting_requests_max ||
           (waiting_bytes_ + bytes > limits_.waiting_bytes_max && !waiting_.empty());
  }
  // Queues a command for the log, however much waits.
  void add(records::Command command, PendingRequest request = {});

  [[nodiscard]] bool empty() const { return waiting_.empty() && in_flight_.empty(); }
  [[nodiscard]] bool has_waiting() const { return !waiting_.empty() || lane_.has_unsent(); }
  // Returns true if the next entry would be full.
  [[nodiscard]] bool has_much_waiting() const {
    return waiting_bytes_ + (lane_.has_unsent() ? lane_.bytes() : 0) >= limits_.entry_bytes_max;
  }
  [[nodiscard]] std::size_t entries_in_flight() const { return in_flight_.size(); }
  [[nodiscard]] std::size_t bytes_in_flight() const { return bytes_in_flight_; }

  // Moves waiting commands into the entry, in order and as far as there is room.
  void fill(records::Entry& entry, Instant now);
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
  };

  const ServerLimits& limits_;
  Lane& lane_;
  std::deque<Waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::vector<PendingRequest> filled_;  // Requests of the entry that is being proposed.
  std::deque<InFlight> in_flight_;
  std::size_t bytes_in_flight_ = 0;
};

}  // namespace godwit::shard_server
