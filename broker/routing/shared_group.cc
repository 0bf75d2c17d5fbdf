#include "broker/routing/shared_group.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/routing/mix_hash.h"

namespace godwit::routing {
namespace {

// The broker assigns both numbers, so no client can choose colliding keys.
std::uint64_t session_number(const SharedMember& member) {
  return std::uint64_t{member.thread.value()} << 32U | member.subscriber.value();
}

}  // namespace

void MemberRing::add(std::uint32_t member) {
  if (contains(member)) {
    return;
  }
  if (place_.size() <= member) {
    place_.resize(member + 1U);
  }
  order_.push_back(member);
  place_[member] = static_cast<std::uint32_t>(order_.size());
}

void MemberRing::remove(std::uint32_t member) {
  if (!contains(member)) {
    return;
  }
  // The last member moves into the freed position, so its turn comes a little earlier.
  const std::uint32_t place = place_[member];
  place_[order_.back()] = place;
  order_[place - 1U] = order_.back();
  place_[member] = 0;
  order_.pop_back();
}

std::uint32_t MemberRing::next() {
  CHECK(!order_.empty());
  if (next_ >= order_.size()) {
    next_ = 0;
  }
  return order_[next_++];
}

void SharedGroup::join(const SharedMember& member) {
  if (find(member)) {
    return;
  }
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(entries_.size()));
    entries_.emplace_back();
  }
  const std::uint32_t index = free_.back();
  free_.pop_back();
  entries_[index] = {.member = member};
  // Any earlier session in this slot has already left, because mail from one thread stays in order.
  by_session_[session_number(member)] = index;
}

void SharedGroup::leave(const SharedMember& member) {
  const auto index = find(member);
  if (!index) {
    return;
  }
  take_out(*index);
  set_present(*index, false);
  by_session_.erase(session_number(member));
  free_.push_back(*index);
}

void SharedGroup::connected(const SharedMember& member, std::uint16_t window, std::uint16_t held) {
  const auto index = find(member);
  if (!index) {
    return;
  }
  entries_[*index].credit_max = window;
  connected_.add(*index);
  full_.remove(*index);
  set_present(*index, true);
  ++version_;
  set_credit(*index, std::int32_t{window} - held);
}

void SharedGroup::disconnected(const SharedMember& member) {
  const auto index = find(member);
  if (!index) {
    return;
  }
  take_out(*index);
  set_present(*index, false);
}

void SharedGroup::pass_over(const SharedMember& member) {
  if (const auto index = find(member)) {
    take_out(*index);
  }
}

void SharedGroup::set_full(const SharedMember& member) {
  if (const auto index = find(member)) {
    take_out(*index);
    full_.add(*index);
  }
}

void SharedGroup::take_out(std::uint32_t index) {
  with_credit_.remove(index);
  connected_.remove(index);
  full_.remove(index);
  entries_[index].credit = 0;
  entries_[index].credit_max = 0;
  ++version_;
}

void SharedGroup::set_present(std::uint32_t index, bool is_present) {
  if (std::exchange(entries_[index].is_present, is_present) == is_present) {
    return;
  }
  if (is_present) {
    ++present_;
  } else {
    --present_;
  }
}

void SharedGroup::add_credit(const SharedMember& member, std::int32_t credit) {
  const auto index = find(member);
  if (!index || !connected_.contains(*index)) {
    return;
  }
  set_credit(*index,
             std::min<std::int32_t>(entries_[*index].credit + credit, entries_[*index].credit_max));
}

std::optional<std::int32_t> SharedGroup::credit_of(const SharedMember& member) const {
  const auto index = find(member);
  return index && connected_.contains(*index) ? std::optional(entries_[*index].credit)
                                              : std::nullopt;
}

void SharedGroup::set_credit(std::uint32_t index, std::int32_t credit) {
  entries_[index].credit = credit;
  if (credit <= 0) {
    with_credit_.remove(index);
  } else {
    with_credit_.add(index);
  }
}

std::optional<SharedMember> SharedGroup::choose(ShareStrategy strategy, std::uint64_t hash) {
  if (connected_.empty()) {
    return std::nullopt;
  }
  if (strategy != ShareStrategy::kRoundRobin) {
    return entries_[by_hash(connected_, hash)].member;
  }
  return entries_[with_credit_.empty() ? connected_.next() : with_credit_.next()].member;
}

std::optional<SharedMember> SharedGroup::last_resort(ShareStrategy strategy, std::uint64_t hash) {
  if (full_.empty()) {
    return std::nullopt;
  }
  const bool by_turns = strategy == ShareStrategy::kRoundRobin;
  return entries_[by_turns ? full_.next() : by_hash(full_, hash)].member;
}

std::optional<SharedMember> SharedGroup::assign(ShareStrategy strategy, std::uint64_t hash) {
  const bool by_turns = strategy == ShareStrategy::kRoundRobin;
  if (by_turns ? with_credit_.empty() : connected_.empty()) {
    return std::nullopt;
  }
  const std::uint32_t index = by_turns ? with_credit_.next() : by_hash(connected_, hash);
  set_credit(index, entries_[index].credit - 1);
  return entries_[index].member;
}

std::optional<SharedMember> SharedGroup::after(const SharedMember& last, bool uses_credit) {
  const auto index = find(last);
  if (!index || !connected_.contains(*index)) {
    return std::nullopt;
  }
  const std::uint32_t next = connected_.after(*index);
  if (uses_credit) {
    set_credit(next, entries_[next].credit - 1);
  }
  return entries_[next].member;
}

// Returns the member with the highest hash, so a member that joins or leaves moves only its own
// share of messages. D. Thaler, C. Ravishankar: "Using name-based mappings to increase hit rates"
// (1998).
std::uint32_t SharedGroup::by_hash(const MemberRing& ring, std::uint64_t hash) const {
  const auto weight = [&](std::uint32_t index) {
    return mix_hash(hash ^ mix_hash(session_number(entries_[index].member)));
  };
  const auto& members = ring.members();
  return *std::max_element(members.begin(), members.end(),
                           [&](std::uint32_t a, std::uint32_t b) { return weight(a) < weight(b); });
}

std::optional<std::uint32_t> SharedGroup::find(const SharedMember& member) const {
  const auto found = by_session_.find(session_number(member));
  if (found == by_session_.end() || entries_[found->second].member != member) {
    return std::nullopt;
  }
  return found->second;
}

}  // namespace godwit::routing
