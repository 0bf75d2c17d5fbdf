#include "broker/shard_server/client/group_way.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "broker/records/member_report.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {
namespace {

using HintedMember = records::GroupHint::Member;

constexpr Duration kHintInterval = std::chrono::milliseconds(50);
constexpr Duration kSteadyHintInterval = std::chrono::milliseconds(250);
constexpr std::uint64_t kSteadyHintsMin = 20;
constexpr Duration kHintGrace = std::chrono::milliseconds(200);  // A hint outlives its interval.
constexpr Duration kWayPauseMax = std::chrono::seconds(32);

records::MessageRecord message_in(const Publish& publish) {
  BigEndianReader reader(as_bytes(publish.record));
  return records::take_record(reader).value();
}

// A busy node gives each member a run of messages, which then share an entry. Every member still
// has a turn within two hints. `sent` messages have gone since the last.
std::size_t run_length_for(std::uint64_t sent, std::size_t members) {
  return sent < records::kMemberWindowMax || members == 0
             ? 1
             : std::bit_ceil(std::clamp<std::uint64_t>(sent / members, 1, BeatTurns::kRunMax));
}

}  // namespace

GroupWay::GroupWay(Port& port, const Publish& first, std::uint32_t warm_up)
    : port_(port),
      tenant_(message_in(first).tenant),
      group_(first.group),
      shard_(first.shard),
      warm_up_(warm_up) {}

// --- messages ------------------------------------------------------------------------------------

void GroupWay::take(Publish publish, records::QueueSequence behind, Instant now) {
  last_used_ = now;
  if (counted_++ % records::kMemberWindowMax == 0 &&
      std::exchange(counts_since_, now) + kPatience > now && counted_ > 1) {
    flooded_until_ = now + kPatience;
  }
  if (held_.empty() && may_send(behind, now)) {
    send(std::move(publish));
  } else {
    held_bytes_ += publish.record.size();
    held_.push_back({std::move(publish), now, behind});
  }
  if (warm_up_ == 0) {
    begin_round_if_due(now);
  } else if (--warm_up_ == 0) {
    enter(Mode::kJoining);  // A flood would build a backlog before the first hint came.
  }
}

// The group may have begun anew, and its sequences with it.
void GroupWay::outdate_hint() {
  allowed_ = equal_hints_ = 0;
  arrived_before_ = {};
  round_.reset();
}

void GroupWay::make_way(Instant now) {
  const Mode before = std::exchange(mode_, Mode::kQueued);
  release(now);
  if (before == Mode::kStraight || before == Mode::kJoining) {
    enter(Mode::kJoining);
  }
}

bool GroupWay::may_send(records::QueueSequence behind, Instant now) const {
  return mode_ == Mode::kQueued ||
         (mode_ == Mode::kStraight && sent_ < allowed_ && behind <= arrived_before_ &&
          now < heard_ + hint_interval() + kHintGrace);
}

Duration GroupWay::hint_interval() const {
  return mode_ == Mode::kStraight && equal_hints_ >= kSteadyHintsMin ? kSteadyHintInterval
                                                                     : kHintInterval;
}

void GroupWay::send(Publish publish) {
  ++sent_;
  if (mode_ == Mode::kQueued) {
    ends_[shard_] = port_.send(std::move(publish), nullptr, {});
    return;
  }
  const HintedMember& member =
      hint_.members[publish.beat != 0 && equal_hints_ > 0 ? beat_turns_.next(publish.beat)
                                                          : next_++ / run_ % hint_.members.size()];
  last_member_ = member.client_id;
  ends_[member.shard] = port_.send(std::move(publish), &member, hint_.filter);
}

void GroupWay::release(Instant now) {
  for (; !held_.empty() && may_send(held_.front().behind, now); held_.pop_front()) {
    Held& one = held_.front();
    held_bytes_ -= one.publish.record.size();
    // P-14: whole seconds count, as in a lane.
    if (const auto age = std::chrono::floor<std::chrono::seconds>(now - one.since);
        age.count() > 0) {
      one.publish.record = records::aged(std::string(one.publish.record), age);
    }
    send(std::move(one.publish));
  }
}

void GroupWay::give_up(const Lane::IsGivenUp& is_given_up, Answers& answers) {
  std::erase_if(held_, [&](const Held& one) {
    if (!is_given_up(one.publish.from, message_in(one.publish))) {
      return false;
    }
    held_bytes_ -= one.publish.record.size();
    answers.tell(one.publish.from, Refused{one.publish.token, Refusal::kUnavailable});
    return true;
  });
}

// --- rounds --------------------------------------------------------------------------------------

void GroupWay::enter(Mode mode) {
  mode_ = mode;
  round_.reset();
}

void GroupWay::fall_back(Instant now) {
  enter(Mode::kQueued);
  hint_ = {};
  next_round_ = now + std::exchange(pause_, std::min(2 * pause_, kWayPauseMax));
  release(now);
}

bool GroupWay::settle(LaneEnds& ends) const {
  std::erase_if(ends, [&](const auto& one) { return port_.has_taken(one.first, one.second); });
  return ends.empty();
}

void GroupWay::begin_round_if_due(Instant now) {
  const bool runs_short = mode_ == Mode::kStraight &&
                          sent_ + hint_.members.size() * records::kMemberWindowMax / 2 >= allowed_;
  if (!round_ && mode_ != Mode::kLeaving && (now >= next_round_ || runs_short || !held_.empty())) {
    round_ = Round{.begun = now, .sent = sent_, .ends = ends_};
    next_round_ = now + hint_interval();
  }
}

void GroupWay::advance(Instant now) {
  const Duration waited = held_.empty() ? Duration() : now - held_.front().since;
  if (waited >= kPatience) {
    enter(Mode::kLeaving);
  }
  if (mode_ == Mode::kLeaving &&
      (settle(ends_) || waited >= 2 * kPatience || planted(Mutant::kQueuedOvertakes))) {
    fall_back(now);
  }
  if (round_ && now >= round_->begun + kPatience) {
    round_.reset();
  }
  if (!held_.empty()) {
    begin_round_if_due(now);
  }
  const auto leader = round_ && settle(round_->ends) ? port_.reached_leader(shard_) : std::nullopt;
  if (leader && std::exchange(round_->asked, *leader) != *leader) {
    round_->number = port_.ask(
        *leader,
        {.tenant = tenant_,
         .group = group_,
         .after = last_member_,
         .awaits_room = mode_ != Mode::kQueued && (port_.is_clustered() || now < flooded_until_),
         .awaits_lanes = mode_ != Mode::kStraight ||
                         (!held_.empty() && held_.back().behind > arrived_before_)});
  }
}

bool GroupWay::would_drain(const records::GroupHint& hint, Instant now) const {
  if (hint_.served == 0 || hint.served <= hint_.served) {
    return false;
  }
  const auto intervals =
      static_cast<std::uint64_t>(kPatience / std::max<Duration>(now - heard_, kHintInterval));
  return hint.waiting + records::kMemberWindowMax <= (hint.served - hint_.served) * intervals;
}

void GroupWay::hear(records::GroupHint hint, Instant now) {
  if (!round_ || round_->number != hint.number) {
    return;
  }
  std::erase_if(hint.members,
                [&](const HintedMember& one) { return !port_.reached_leader(one.shard); });
  const Instant begun = round_->begun;
  allowed_ = round_->sent + hint.members.size() * records::kMemberWindowMax;
  if (mode_ == Mode::kQueued) {
    enter(!hint.members.empty() || would_drain(hint, now) ? Mode::kJoining : Mode::kQueued);
  } else if (hint.members.empty()) {
    enter(Mode::kLeaving);
  } else {
    if (held_.empty()) {
      pause_ = kPatience;
    }
    enter(Mode::kStraight);
  }
  const std::uint64_t sent = sent_ - std::exchange(sent_before_hint_, sent_);
  run_ = now < heard_ + kPatience ? run_length_for(sent, hint.members.size()) : 1;
  equal_hints_ = hint.members == hint_.members ? equal_hints_ + 1 : 0;
  if (equal_hints_ == 0) {
    beat_turns_.begin_anew(hint.members.size());
  }
  if (hint.arrived_before != records::QueueSequence()) {
    arrived_before_ = hint.arrived_before;
    for (Held& one : held_) {
      one.behind = one.since < begun ? records::QueueSequence() : one.behind;
    }
  }
  hint_ = std::move(hint);
  heard_ = now;
  next_ = run_ * static_cast<std::size_t>(std::ranges::upper_bound(hint_.members, last_member_, {},
                                                                   &HintedMember::client_id) -
                                          hint_.members.begin());
  release(now);
}

}  // namespace godwit::shard_server
