#include "broker/shard_server/replica/outline.h"

#include <algorithm>
#include <utility>

#include "broker/shard_server/common/leases.h"

namespace godwit::shard_server {

bool Outline::hear(NodeId from, const records::LeaderNews& news) {
  if (news.leads ? news.term <= term_ : leader_ != from) {
    return false;
  }
  term_ = news.leads ? news.term : term_;
  leader_ = news.leads ? std::optional(from) : std::nullopt;
  return true;
}

void Outline::take_over(const KeptCopy& copy, bool is_exact, Instant now) {
  reached_ = routes_ = copy.until;
  index_ = is_exact ? copy.until : raft::LogIndex();
  generation_ = is_exact ? 0 : generation_;  // A replica tells its routes under generation 0.
  loads_since_ = now;
  for (const auto& [name, members] : copy.copy.routes) {
    if (mqtt::TopicFilter::from_checked(name.second).is_shared()) {
      groups_.emplace_hint(groups_.end(), name, members);
    }
  }
  topics_ = copy.copy.retained;
  topics_pruned_ = topics_.size();
}

KeptCopy Outline::hand_over() {
  KeptCopy kept{{.routes = std::exchange(groups_, {}), .has_unnamed_routes = true}, reached_};
  kept.copy.retained = std::exchange(topics_, {});
  unloaded_topics_ = {};
  loaded_groups_.clear();
  index_ = {};
  ++request_;
  return kept;
}

records::OutlineRequest Outline::request() {
  part_ = 0;
  return {shard_, ++request_, index_.value()};
}

bool Outline::take(const records::OutlinePiece& piece, Instant now, Answers& answers) {
  if (piece.part == 1) {
    if (piece.from < reached_.value()) {
      return false;  // The sender is behind the replica that this node had.
    }
    begin_load(now, answers);
  } else if (piece.part == 0 ? !is_whole() || piece.from != index_.value() || piece.to < piece.from
                             : piece.part != part_ + 1) {
    return false;
  }
  part_ = piece.part;
  records::for_each_change(piece.changes, [&](const records::OutlineChange& change) {
    if (change.kind == records::OutlineChange::Kind::kRetain) {
      retain(change.text, piece.time - std::min(piece.time, change.time), now, answers);
      BigEndianReader reader(as_bytes(change.text));
      routes_ = records::take_record(reader).value().tenant == kOwnTenant ? raft::LogIndex(piece.to)
                                                                          : routes_;
    } else {
      change_route(change, answers);
    }
  });
  index_ = raft::LogIndex(piece.to);
  reached_ = std::max(reached_, index_);
  routes_ = piece.is_awaited ? index_ : routes_;
  last_piece_at_ = now;
  clock_.emplace(piece.time, now);
  know(piece.last_epoch, piece.witnesses);
  if (piece.part > 0 && is_whole()) {
    end_load(answers);
  }
  return true;
}

// The former routes stay during a load, because a lease may rely on them.
void Outline::begin_load(Instant now, Answers& answers) {
  ++generation_;
  unloaded_topics_ = topics_;
  if (is_whole()) {
    loads_since_ = now;
  } else if (now >= loads_since_ + kOwnerLease) {
    // No lease is left, and loads that break off must not add up.
    answers.tell_every(thread_count_, records::RoutesSwept{shard_, generation_});
  }
  index_ = {};
  loaded_groups_.clear();
}

void Outline::end_load(Answers& answers) {
  part_ = 0;
  FrontCopy surplus{.routes = std::exchange(groups_, std::exchange(loaded_groups_, {}))};
  for (const auto& [name, members] : groups_) {
    surplus.routes[name] -= members;
  }
  surplus.retained = std::exchange(unloaded_topics_, {});
  surplus.retained.for_each([&](std::string_view key, std::string_view) { topics_.erase(key); });
  take_back(shard_, surplus, thread_count_, answers);
  answers.tell_every(thread_count_, records::RoutesSwept{shard_, generation_});
}

void Outline::change_route(const records::OutlineChange& change, Answers& answers) {
  RouteTold route{shard_, change.tenant, std::string(change.text),
                  change.kind == records::OutlineChange::Kind::kAddRoute};
  if (!mqtt::TopicFilter::from_checked(change.text).is_shared()) {
    route.generation = generation_;
  } else if (!is_whole()) {
    ++loaded_groups_[{route.tenant, route.filter}];
    return;
  } else if ((groups_[{route.tenant, route.filter}] += route.add ? 1 : -1) <= 0) {
    groups_.erase({route.tenant, route.filter});
  }
  answers.tell_every(thread_count_, route);
}

void Outline::retain(std::string_view record, std::chrono::milliseconds age, Instant now,
                     Answers& answers) {
  answers.tell(records::home_of(shard_, thread_count_),
               records::RetainedTold{shard_, std::string(record), age});
  BigEndianReader reader(as_bytes(record));
  const records::MessageRecord message = records::take_record(reader).value();
  const std::string name = topic_key_of(message);
  unloaded_topics_.erase(name);
  if (message.payload.empty()) {
    topics_.erase(name);
    return;
  }
  topics_.set(name, message.lifetime ? packed_instant(now + *message.lifetime) : "");
  // No change reports an expiry, which the fronts find by themselves.
  if (topics_.size() > 2 * topics_pruned_) {
    PackedMap(topics_).for_each([&](std::string_view key, std::string_view expires) {
      if (!expires.empty() && unpacked_instant(expires) < now) {
        topics_.erase(key);
      }
    });
    topics_pruned_ = topics_.size();
  }
}

}  // namespace godwit::shard_server
