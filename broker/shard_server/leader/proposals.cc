#include "broker/shard_server/leader/proposals.h"

#include <algorithm>
#include <utility>

#include "broker/records/commands/command_codec.h"
#include "broker/shard_server/common/command_size.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/leader/batches/slices.h"

namespace godwit::shard_server {

namespace {

// An entry takes acknowledgements when so many commands wait.
constexpr std::size_t kPatientMax = 256;

// Says whether a member has much room, and no group seems to wait for its reports. A wrong guess
// delays a report by `ack_delay`.
bool is_served_straight(const shard::DurableSession& session) {
  return !session.window.empty() && session.used <= session.row.receive_maximum / 2U &&
         session.used < records::kMemberWindowMax && !session.window.front().row.message.of_group &&
         !session.window.back().row.message.of_group;
}

// Returns true for acknowledgements that only free room in a window, while no message and no shared
// group waits for that room.
bool has_time(const records::Command& command, shard::Sessions& sessions) {
  const auto is_calm = [&](const records::Owned& by) {
    const shard::DurableSession* session = sessions.find(by);
    return session != nullptr && session->queue.empty() && session->to_resend == 0 &&
           (session->shared.empty() || is_served_straight(*session));
  };
  const auto is_last = [](const records::Ack& ack) {
    return ack.kind == records::AckKind::kPuback || ack.kind == records::AckKind::kPubcomp;
  };
  const auto* acks = std::get_if<records::Acks>(&command);
  return acks != nullptr && is_calm(acks->by) && std::ranges::all_of(acks->acks, is_last) &&
         std::ranges::all_of(acks->others,
                             [&](const auto& one) { return is_last(one.ack) && is_calm(one.by); });
}

}  // namespace

void Proposals::add(records::Command command, PendingRequest request) {
  waiting_bytes_ += bytes_of(command);
  // A retained batch may hold a message that is also still in the lane. The shard drops the
  // retained copy only if the lane's copy enters the log first (P-10).
  const bool is_retained = request.goal.fills && !planted(Mutant::kSliceOvertakesLane);
  // P-22: a single node fires a will, and lets a message pass another shard, without waiting until
  // the earlier messages of its client have left the lanes.
  const bool may_be_later = !is_clustered_ && !planted(Mutant::kOvertakesOwnLane) &&
                            (std::holds_alternative<records::PublishBatch>(command) ||
                             std::holds_alternative<records::WillFire>(command));
  const auto lane_end = is_retained || may_be_later ? lane_.end() : records::LaneSequence();
  waiting_.push_back({std::move(command), std::move(request), lane_end});
}

void Proposals::hold_batches(const std::function<bool(const records::PublishBatch&)>& is_held) {
  lane_.set_held(true);
  patient_ = 0;
  for (Waiting& one : std::exchange(waiting_, {})) {
    const auto* batch = std::get_if<records::PublishBatch>(&one.command);
    if (batch != nullptr && !one.is_cut && is_held(*batch)) {
      held_.push_back(std::move(one));
    } else {
      waiting_.push_back(std::move(one));
    }
  }
}

void Proposals::release_batches() {
  lane_.set_held(false);
  patient_ = 0;
  std::ranges::move(held_,
                    std::inserter(waiting_, std::ranges::find(waiting_, false, &Waiting::is_cut)));
  held_.clear();
}

Instant Proposals::due(shard::Sessions& sessions, Instant now) {
  if (lane_.has_unsent() || waiting_.size() > kPatientMax) {
    return now;
  }
  for (; patient_ < waiting_.size(); ++patient_) {
    if (!has_time(waiting_[patient_].command, sessions)) {
      return now;
    }
    acks_due_ = std::min(acks_due_, now + limits_.ack_delay);
  }
  return acks_due_;
}

bool Proposals::is_on_beat(shard::Sessions& sessions) const {
  const auto can_wait = [&](const Waiting& one) {
    return one.is_on_beat || has_time(one.command, sessions);
  };
  return waiting_.size() <= kPatientMax &&
         (lane_.has_unsent() ? lane_.is_on_beat()
                             : std::ranges::any_of(waiting_, &Waiting::is_on_beat)) &&
         std::ranges::all_of(waiting_, can_wait);
}

void Proposals::add_refs(records::PayloadRefs& refs) const {
  for (const Waiting& one : waiting_) {
    records::add_refs(one.command, refs);
  }
  for (const Waiting& one : held_) {
    records::add_refs(one.command, refs);
  }
}

void Proposals::put_first(std::vector<records::Command> parts) {
  for (; !parts.empty(); parts.pop_back()) {
    waiting_bytes_ += bytes_of(parts.back());
    waiting_.push_front({.command = std::move(parts.back()), .is_cut = true});
  }
}

void Proposals::cut_first(shard::Shard& shard) {
  const auto* batch = std::get_if<records::PublishBatch>(&waiting_.front().command);
  if (batch == nullptr) {
    return;
  }
  if (auto parts = cut_broadcast(*batch, shard, limits_.slice_sessions_max); !parts.empty()) {
    waiting_bytes_ -= bytes_of(waiting_.front().command);
    waiting_.pop_front();
    put_first(std::move(parts));
  }
}

void Proposals::give_lane_its_turn(const records::PublishSlice& after, Instant now) {
  if (after.last && after.batch.lane != lane_.id() && lane_.has_unsent()) {
    put_first({*lane_.next_batch(limits_.entry_bytes_max, now)});
  }
}

bool Proposals::fill_waiting(records::Entry& entry, shard::Shard* sliced, Instant now) {
  std::size_t bytes = 0;
  std::size_t work = 0;
  while (!waiting_.empty() && !lane_.has_unsent_before(waiting_.front().lane_end)) {
    if (sliced != nullptr) {
      cut_first(*sliced);
    }
    Waiting& one = waiting_.front();
    const std::size_t its_bytes = bytes_of(one.command);
    const bool is_alone = std::holds_alternative<records::PublishSlice>(one.command);
    if ((is_alone || bytes + its_bytes > limits_.entry_bytes_max) && bytes > 0) {
      return false;  // The lane's messages follow once these commands are in the log.
    }
    if (work >= limits_.entry_work_max) {
      return !one.is_cut;
    }
    work += one.fills_entry ? limits_.entry_work_max : work_of(one.command);
    bytes += its_bytes;
    waiting_bytes_ -= its_bytes;
    entry.commands.push_back(std::move(one.command));
    filled_.push_back(std::move(one.request));
    waiting_.pop_front();
    if (is_alone) {
      give_lane_its_turn(std::get<records::PublishSlice>(entry.commands.back()), now);
      return false;
    }
  }
  return bytes < limits_.entry_bytes_max;
}

void Proposals::fill(records::Entry& entry, shard::Shard* sliced, Instant now) {
  patient_ = 0;
  acks_due_ = kNever;
  const std::size_t expected = std::min(waiting_.size(), kPatientMax);
  entry.commands.reserve(expected + 1);
  filled_.reserve(expected);
  auto batch = fill_waiting(entry, sliced, now) ? lane_.next_batch(limits_.entry_bytes_max, now)
                                                : std::nullopt;
  if (!batch) {
    return;
  }
  auto parts = sliced == nullptr ? std::vector<records::Command>()
                                 : cut_broadcast(*batch, *sliced, limits_.slice_sessions_max);
  if (parts.empty()) {
    entry.commands.emplace_back(*std::move(batch));
    return;
  }
  put_first(std::move(parts));
  if (entry.commands.empty()) {
    fill_waiting(entry, sliced, now);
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
  lane_.set_held(false);
  lane_.rewind();
}

}  // namespace godwit::shard_server
