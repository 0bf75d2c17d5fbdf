#include "broker/front/packets/history/cursor.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/mqtt/text/connector_names.h"
#include "broker/session/session_key.h"

namespace godwit::front {

using records::HistoryAsk;
using records::HistorySlice;

HistoryCursor::HistoryCursor(const FrontSettings& settings, std::uint64_t number, Order order,
                             Instant now)
    : settings_(&settings),
      number_(number),
      order_(std::move(order)),
      starts_by_(now + kStartTime) {
  add_part(0);
}

void HistoryCursor::add_part(std::uint8_t index) {
  const auto hash_of = [this](std::string_view id) {
    return session::hash_of(settings_->shards.placement_key, TenantId(), id);
  };
  std::string id =
      mqtt::id_of_part(std::string(mqtt::kConnectorPrefix) + order_.name, index, hash_of);
  const ShardId shard(static_cast<std::uint16_t>(hash_of(id) % settings_->shards.count));
  parts_.push_back({std::move(id), shard});
  position_.sequences.push_back(0);
}

// --- asking --------------------------------------------------------------------------------------

std::optional<HistoryAsk::Kind> HistoryCursor::wish_of(const Part& part) const {
  using enum HistoryAsk::Kind;
  if (!has_started()) {
    return part.life == 0 ? std::optional(kFind) : std::nullopt;
  }
  if (!part.is_wanted || !part.is_empty()) {
    return std::nullopt;
  }
  if (part.is_at_end) {
    return order_.follows && has_position() ? std::optional(kFollow) : std::nullopt;
  }
  if (!has_position()) {
    return kBackward;
  }
  return part.may_jump ? kBegin : kForward;
}

Instant HistoryCursor::ask(Instant now, std::vector<HistoryAsk>& to) {
  constexpr Duration kFollowTime = std::chrono::seconds(2);  // The leader may wait so long.
  // A large payload takes its time, so the pauses of a reader grow.
  const Duration pause_max = has_started() ? 16 * kFirstPause : kFirstPause;
  if (!has_started() && now >= starts_by_) {
    fault_ = fault_.value_or(HistoryFault::kUnavailable);
  }
  Instant again = has_started() || fault_ ? kNever : starts_by_;
  for (std::size_t index = 0; index < parts_.size() && !fault_; ++index) {
    Part& part = parts_[index];
    const auto kind = wish_of(part);
    if (kind && now >= part.asks_at) {
      const bool skips = planted(Mutant::kHistorySkipsAtRepeat) && part.pause > kFirstPause;
      to.push_back({settings_->self, number_ << kNumberShift | index << 16U | part.serial,
                    part.shard, part.client_id, *kind, position_.sequences[index] + (skips ? 1 : 0),
                    since_, order_.filter});
      part.asks_at =
          now + part.pause + (kind == HistoryAsk::Kind::kFollow ? kFollowTime : Duration());
      part.pause = std::min(2 * part.pause, pause_max);
    }
    again = std::min(again, kind ? part.asks_at : kNever);
  }
  return again;
}

// --- answers -------------------------------------------------------------------------------------

void HistoryCursor::take(const HistorySlice& slice, Instant now) {
  constexpr Duration kUntilNamed = std::chrono::milliseconds(100);
  const std::size_t index = slice.number >> 16U & 0xFFU;
  if (fault_ || index >= parts_.size() ||
      parts_[index].serial != static_cast<std::uint16_t>(slice.number)) {
    return;  // It answers an ask that was repeated.
  }
  Part& part = parts_[index];
  if (slice.parts == 0 && (index == 0 || has_started())) {
    fault_ = HistoryFault::kUnknown;
  } else if (slice.life == 0) {  // The part is being made, or has just been restored.
    part.asks_at = now + kUntilNamed;
  } else if (has_started() && slice.life != part.life) {
    fault_ = HistoryFault::kOtherLife;
  } else if (!has_started() || slice.end >= position_.sequences[index]) {  // Else a deposed leader.
    ++part.serial;
    part.asks_at = Instant::min();
    part.pause = kFirstPause;
    if (phase_ == Phase::kCounting) {
      count_parts(slice);
    } else if (phase_ == Phase::kFinding) {
      find_start(index, slice);
    } else {
      keep(index, slice);
    }
  }
}

void HistoryCursor::count_parts(const HistorySlice& slice) {
  phase_ = Phase::kFinding;
  const bool is_one_topic = !mqtt::TopicFilter::from_checked(order_.filter).has_wildcard();
  for (std::uint8_t index = 0; index < slice.parts; ++index) {
    if (index > 0) {
      add_part(index);
    }
    parts_.back().is_wanted = !is_one_topic || mqtt::Part{index, slice.parts}.takes(order_.filter);
  }
  const auto* given = std::get_if<mqtt::HistoryPosition>(&order_.start);
  const auto* kept = std::get_if<mqtt::KeptSince>(&order_.start);
  if (const auto* time =
          kept != nullptr ? &kept->time : std::get_if<mqtt::HistoryTime>(&order_.start)) {
    since_ = records::from_milliseconds(time->at(records::to_milliseconds(slice.now)));
  } else if (given != nullptr && given->sequences.size() != parts_.size()) {
    fault_ = HistoryFault::kOtherLife;
  } else {
    find_start(0, slice);
  }
}

void HistoryCursor::find_start(std::size_t index, const HistorySlice& slice) {
  Part& part = parts_[index];
  std::uint64_t& sequence = position_.sequences[index];
  const auto* given = std::get_if<mqtt::HistoryPosition>(&order_.start);
  const auto* last = std::get_if<mqtt::LastKept>(&order_.start);
  const bool is_by_time = std::holds_alternative<mqtt::HistoryTime>(order_.start);
  sequence = last != nullptr ? slice.end : slice.next;
  sequence = given != nullptr ? given->sequences[index] : sequence;
  to_seek_ = last != nullptr ? last->count : 0;
  part.life = slice.life;
  began_ = std::max(began_, slice.now);
  part.slice = {
      .trimmed = slice.trimmed, .restored = slice.restored, .first = slice.first, .end = slice.end};
  part.may_jump = given == nullptr && !is_by_time;
  if (to_seek_ > 0) {
    part.passed = {.now = slice.now, .next = slice.end};
  }
  part.is_at_end = sequence == (to_seek_ > 0 ? slice.first : slice.end);
  if (std::ranges::count(parts_, 0, &Part::life) > 0) {
    return;
  }
  for (const Part& one : parts_) {
    position_.life = (position_.life * 31 + one.life) %
                     (std::uint64_t{1} << 4 * mqtt::HistoryPosition::kLifeDigits);
  }
  for (std::size_t at = 0; at < parts_.size() && fault_ != HistoryFault::kOtherLife; ++at) {
    const HistorySlice& bounds = parts_[at].slice;
    if (given != nullptr ? given->life != position_.life || position_.sequences[at] > bounds.end
                         : is_by_time && parts_[at].is_wanted && since_ < bounds.restored) {
      fault_ = HistoryFault::kOtherLife;
    } else if (parts_[at].is_wanted &&
               (position_.sequences[at] < bounds.first ||
                (is_by_time && bounds.first > 1 && bounds.trimmed >= since_))) {
      fault_ = HistoryFault::kTrimmed;
    }
  }
  if (!fault_) {
    phase_ = to_seek_ > 0 ? Phase::kSeeking : Phase::kReading;
  }
}

void HistoryCursor::keep(std::size_t index, const HistorySlice& slice) {
  Part& part = parts_[index];
  if (has_position() && slice.next < slice.first) {
    fault_ = HistoryFault::kTrimmed;
    return;
  }
  part.slice = slice;
  part.slice.messages += std::exchange(part.slice.record, {});
  part.used = 0;
  part.offset = 0;
  part.is_at_end = has_position() ? slice.next == slice.end : slice.next <= slice.first;
  part.may_jump = part.may_jump && !has_position();
  note_place(index);
}

// --- messages ------------------------------------------------------------------------------------

void HistoryCursor::note_place(std::size_t index) {
  const Part& part = parts_[index];
  position_.sequences[index] =
      part.is_empty() ? part.slice.next
                      : part.slice.places[part.used].sequence + (has_position() ? 0 : 1);
}

std::optional<std::size_t> HistoryCursor::next_part() const {
  const auto time_of = [&](std::size_t index) {
    return parts_[index].slice.places[parts_[index].used].time;
  };
  std::optional<std::size_t> best;
  for (std::size_t index = 0; index < parts_.size(); ++index) {
    if (!parts_[index].is_empty()) {
      // Going back takes the same order from its end.
      if (!best || (time_of(index) < time_of(*best)) == has_position()) {
        best = index;
      }
    } else if (parts_[index].is_wanted && !parts_[index].is_at_end) {
      return std::nullopt;
    }
  }
  return best;
}

HistoryCursor::Message HistoryCursor::pop(std::size_t index) {
  Part& part = parts_[index];
  const std::string_view rest = std::string_view(part.slice.messages).substr(part.offset);
  BigEndianReader reader(as_bytes(rest));
  const records::MessageRecord record = records::take_record(reader).value();
  const records::ShardTime time = part.slice.places[part.used++].time;
  part.offset += reader.offset();
  note_place(index);
  return {rest.substr(0, reader.offset()), record, time, std::max(part.slice.now, time) - time};
}

void HistoryCursor::seek(const MaySee& may_see) {
  if (phase_ != Phase::kSeeking) {
    return;
  }
  for (auto index = next_part(); index && to_seek_ > 0; index = next_part()) {
    to_seek_ -= pass(*index, may_see) ? 1 : 0;
  }
  if (to_seek_ > 0 && !std::ranges::all_of(parts_, &Part::is_used_up)) {
    return;
  }
  phase_ = Phase::kReading;
  for (std::size_t index = 0; index < parts_.size(); ++index) {
    turn_round(index);
  }
}

bool HistoryCursor::pass(std::size_t index, const MaySee& may_see) {
  Part& part = parts_[index];
  const HistorySlice::Place place = part.slice.places[part.used];
  const Message message = pop(index);
  if (!may_see(message.record.topic)) {
    return false;
  }
  if (part.passed && part.passed->messages.size() + message.bytes.size() <= kPassedBytesMax) {
    part.passed->places.insert(part.passed->places.begin(), place);
    part.passed->messages.insert(0, message.bytes);
  } else {
    part.passed.reset();
  }
  return true;
}

void HistoryCursor::turn_round(std::size_t index) {
  Part& part = parts_[index];
  std::optional<HistorySlice> passed = std::move(part.passed);
  part = {.client_id = std::move(part.client_id),
          .shard = part.shard,
          .is_wanted = part.is_wanted,
          .life = part.life,
          .is_at_end = passed.has_value(),
          .may_jump = !passed,
          .serial = static_cast<std::uint16_t>(part.serial + 1U)};
  if (passed) {
    part.slice = *std::move(passed);
    note_place(index);
  }
}

std::optional<HistoryCursor::Message> HistoryCursor::next(const MaySee& may_see) {
  seek(may_see);
  for (auto index = has_position() && !fault_ ? next_part() : std::nullopt; index;
       index = next_part()) {
    // A start in the future leaves out what comes before it.
    if (Message message = pop(*index); message.time >= since_ && may_see(message.record.topic)) {
      return message;
    }
  }
  return std::nullopt;
}

bool HistoryCursor::is_at_end() const {
  return has_position() && std::ranges::all_of(parts_, &Part::is_used_up);
}

}  // namespace godwit::front
