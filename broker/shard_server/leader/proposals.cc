#include "broker/shard_server/leader/proposals.h"

#include <utility>

#include "broker/shard_server/common/command_size.h"

namespace godwit::shard_server {

void Proposals::add(records::Command command, PendingRequest request) {
  waiting_bytes_ += bytes_of(command);
  // A retained batch may hold a message that is also still in the lane. The shard drops the
  // retained copy only if the lane's copy enters the log first (P-10).
  const records::LaneSequence lane_end = request.goal.fills ? lane_.end() : records::LaneSequence();
  waiting_.push_back({std::move(command), std::move(request), lane_end});
}

void Proposals::fill(records::Entry& entry, Instant now) {
  std::size_t bytes = 0;
  std::size_t work = 0;
  while (!waiting_.empty() && !lane_.has_unsent_before(waiting_.front().lane_end)) {
    Waiting& one = waiting_.front();
    const std::size_t its_bytes = bytes_of(one.command);
    if (bytes + its_bytes > limits_.entry_bytes_max && bytes > 0) {
      return;  // The lane's messages follow once these commands are in the log.
    }
    if (work >= limits_.entry_work_max) {
      break;
    }
    work += work_of(one.command);
    bytes += its_bytes;
    waiting_bytes_ -= its_bytes;
    entry.commands.push_back(std::move(one.command));
    filled_.push_back(std::move(one.request));
    waiting_.pop_front();
  }
  if (bytes >= limits_.entry_bytes_max) {
    return;
  }
  if (auto batch = lane_.next_batch(limits_.entry_bytes_max, now)) {
    entry.commands.emplace_back(*std::move(batch));
  }
}

void Proposals::proposed(raft::LogPosition at, std::size_t bytes) {
  in_flight_.push_back({at, bytes, std::exchange(filled_, {})});
  bytes_in_flight_ += bytes;
}

std::optional<Proposals::InFlight> Proposals::take_applied(raft::LogIndex index) {
  if (in_flight_.empty() || in_flight_.front().at.index != index) {
    return std::nullopt;
  }
  InFlight entry = std::move(in_flight_.front());
  in_flight_.pop_front();
  bytes_in_flight_ -= entry.bytes;
  return entry;
}

void Proposals::abandon(Answers& answers) {
  for (const InFlight& entry : in_flight_) {
    for (const PendingRequest& request : entry.requests) {
      request.abandon(answers);
    }
  }
  for (const PendingRequest& request : filled_) {
    request.abandon(answers);
  }
  for (const Waiting& one : waiting_) {
    one.request.abandon(answers);
  }
  lane_.rewind();
}

}  // namespace godwit::shard_server
