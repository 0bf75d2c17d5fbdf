#include "broker/shard/state/members.h"

#include <algorithm>

#include "base/encoding/siphash.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using Kind = records::MemberReport::Kind;
using mqtt::ShareStrategy;

bool Members::has_room(const Row& row) {
  const bool has_credit = row.given < mqtt::Part{.count = row.parts}.share_of(row.window) ||
                          row.strategy != ShareStrategy::kRoundRobin;
  return row.connected && has_credit;
}

template <class Change>
void Members::update(One& member, Change change) {
  ready_.erase(turn_of(member));
  change(member.second);
  if (has_room(member.second)) {
    ready_.insert(turn_of(member));
  }
  changed_.insert(member.first);
}

void Members::count(const Row& row, int change) {
  const auto count_in = [&](auto& counts, auto value) {
    if ((counts[value] += change) == 0) {
      counts.erase(value);
    }
  };
  count_in(message_limits_, row.queue_messages_max);
  count_in(byte_limits_, row.queue_bytes_max);
  count_in(parts_, row.parts);
  refusing_ += row.refuses ? change : 0;
  if (row.connected) {
    count_in(windows_, row.strategy == ShareStrategy::kRoundRobin ? row.window : std::uint16_t{0});
  }
}

// A member whose limit is not known may be the one that has set the present limit.
void Members::set_largest_limits(records::SessionRow& group) const {
  const auto largest = [&](const auto& limits, auto present) {
    return std::max(group.part.share_of(limits.rbegin()->first), limits.contains(0) ? present : 0);
  };
  group.queue_messages_max = largest(message_limits_, group.queue_messages_max);
  group.queue_bytes_max = largest(byte_limits_, group.queue_bytes_max);
}

void Members::load(std::string_view client_id, records::MemberRow row) {
  const auto [at, is_new] = all_.insert_or_assign(std::string(client_id), std::move(row));
  count(at->second, 1);
  if (has_room(at->second)) {
    ready_.insert(turn_of(*at));
  }
}

void Members::hear(const records::MemberReport& news, const records::Target& target) {
  auto member = all_.find(target.client_id);
  if (member == all_.end()) {
    if (news.kind == Kind::kLeft || news.kind == Kind::kFinished || news.kind == Kind::kHolds) {
      return;  // The member has left already.
    }
    member = all_.emplace(std::string(target.client_id), Row()).first;
    count(member->second, 1);
  }
  if (news.kind == Kind::kLeft) {
    ready_.erase(turn_of(*member));
    changed_.insert(member->first);
    count(member->second, -1);
    all_.erase(member);
    return;
  }
  update(*member, [&](Row& row) {
    if (news.kind == Kind::kFinished) {
      row.given -= std::min(row.given, news.finished);
      return;
    }
    if (news.kind == Kind::kHolds) {
      row.given += news.finished;
      return;
    }
    count(row, -1);
    row.shard = news.shard;
    row.filter = target.filter;
    row.connected = news.kind == Kind::kConnected || planted(Mutant::kMemberNeverAway);
    row.window = std::max<std::uint16_t>(news.window, 1);
    row.strategy = news.strategy;
    row.queue_messages_max = news.queue_messages_max;
    row.queue_bytes_max = news.queue_bytes_max;
    row.parts = news.part.count;
    row.refuses = news.when_full == records::WhenFull::kRefuse;
    count(row, 1);
  });
}

void Members::remove_all() {
  for (const One& member : all_) {
    changed_.insert(member.first);
  }
  ready_.clear();
  windows_.clear();
  message_limits_.clear();
  byte_limits_.clear();
  parts_.clear();
  refusing_ = 0;
  all_.clear();
}

const Members::One* Members::next(std::string_view topic, std::uint64_t publisher) const {
  if (ready_.empty()) {
    return nullptr;
  }
  const auto at = [&](std::string_view client_id) { return &*all_.find(client_id); };
  const One* first = at(ready_.begin()->second);
  if (first->second.strategy == ShareStrategy::kRoundRobin) {
    return first;
  }
  // D. Thaler, C. Ravishankar: "A Name-Based Mapping Scheme for Rendezvous" (1996). When a member
  // joins or leaves, only its own share of the messages moves.
  const bool by_topic = first->second.strategy == ShareStrategy::kHashTopic;
  const HashKey key{by_topic ? siphash({}, as_bytes(topic)) : publisher, 0};
  const auto highest = std::ranges::max_element(ready_, {}, [&](const Turn& turn) {
    return std::pair(siphash(key, as_bytes(turn.second)), turn.second);
  });
  return at(highest->second);
}

void Members::give(const One& member, records::QueueSequence turn) {
  const auto found = all_.find(member.first);
  update(*found, [&](Row& row) {
    ++row.given;
    row.turn = turn;
  });
}

}  // namespace godwit::shard
