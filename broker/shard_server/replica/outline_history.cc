#include "broker/shard_server/replica/outline_history.h"

#include <algorithm>

#include "broker/shard_server/replica/front_feed.h"

namespace godwit::shard_server {

using ChangeKind = records::OutlineChange::Kind;

void OutlineHistory::add(const ShardReplica& replica, Instant now) {
  if (replica.applied() != raft::next(end_)) {
    *this = {};
    begin_ = raft::previous(replica.applied());
  }
  end_ = replica.applied();
  std::string changes;
  for (const shard::Event& event : replica.effects().events) {
    if (const auto* route = std::get_if<shard::RouteChanged>(&event)) {
      records::append_change(
          changes, {route->add ? ChangeKind::kAddRoute : ChangeKind::kRemoveRoute, route->filter,
                    route->tenant});
    } else if (const auto* stored = std::get_if<shard::RetainedStored>(&event)) {
      // With its payload, a topic that changes all the time need not be read back.
      const auto stub = stub_for_outline(replica.shard(), as_bytes(stored->record), SIZE_MAX);
      records::append_change(
          changes,
          {ChangeKind::kRetain, stub ? *stub : stored->record, {}, replica.shard().time()});
    }
  }
  if (!changes.empty()) {
    bytes_ += sizeof(Changes) + changes.size();
    entries_.push_back({end_, now, std::move(changes)});
  }
}

void OutlineHistory::trim(std::size_t bytes_max, raft::LogIndex needed, Instant now) {
  constexpr std::size_t kNeededFactor = 8;
  for (; !entries_.empty(); entries_.pop_front()) {
    const Changes& first = entries_.front();
    if (first.index > needed ? bytes_ <= kNeededFactor * bytes_max
                             : bytes_ <= bytes_max && now < first.applied + kAgeMax) {
      return;
    }
    begin_ = first.index;
    bytes_ -= sizeof(Changes) + first.bytes.size();
  }
}

void OutlineHistory::fill(records::OutlinePiece& piece, std::size_t bytes_max) const {
  auto next = std::ranges::upper_bound(entries_, raft::LogIndex(piece.from), {}, &Changes::index);
  for (; next != entries_.end(); ++next) {
    if (!piece.changes.empty() && piece.changes.size() + next->bytes.size() > bytes_max) {
      piece.to = raft::previous(next->index).value();
      return;
    }
    piece.changes += next->bytes;
  }
}

void OutlineHistory::add_refs(records::PayloadRefs& refs) const {
  for (const Changes& one : entries_) {
    records::add_refs_of_changes(one.bytes, refs);
  }
}

Result<std::deque<std::string>, shard::ApplyError> whole_outline_of(shard::Shard& shard,
                                                                    std::size_t part_bytes) {
  std::deque<std::string> parts(1);
  std::size_t filled = 0;  // A reference counts as its payload, which the reader has to fetch.
  const auto add = [&](const records::OutlineChange& change, std::size_t bytes) {
    if (filled >= part_bytes) {
      parts.emplace_back();
      filled = 0;
    }
    filled += bytes;
    records::append_change(parts.back(), change);
  };
  for_each_route_of(shard, [&](const RouteTold& route) {
    add({ChangeKind::kAddRoute, route.filter, route.tenant}, route.filter.size());
  });
  auto read = shard.for_each_retained([&](records::ShardTime time, ByteView record) {
    const auto stub = stub_for_outline(shard, record);
    const ByteView its = stub ? as_bytes(*stub) : record;
    add({ChangeKind::kRetain, as_text(its), {}, time}, records::whole_size(its));
  });
  if (!read) {
    return fail(std::move(read.error()));
  }
  return parts;
}

}  // namespace godwit::shard_server
