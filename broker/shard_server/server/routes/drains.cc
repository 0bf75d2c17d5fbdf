#include "broker/shard_server/server/routes/drains.h"

#include <algorithm>
#include "base/telemetry/rare_branch.h"

namespace godwit::shard_server {

void Drains::wait(const records::NodeBarrier& barrier) {
  waiting_.push_back({barrier, round_ + kHops, end_of_patience(shards_.now())});
}

void Drains::hear(NodeId from, const records::PeerBatch& peer_batch) {
  if (peer_batch.drain_request != 0) {
    begin_duty(from, peer_batch.drain_request, shards_.now());
  }
  if (peer_batch.drained == round_) {
    missing_.erase(from);
  }
}

void Drains::advance(Instant now) {
  for (auto next = duties_.begin(); next != duties_.end();) {
    auto& [asker, duty] = *next;
    const bool is_over = is_done(duty) || now >= duty.until;
    if (is_over && asker == NodeId()) {
      missing_.erase(asker);
    } else if (is_over) {
      peer_sessions_.to(asker).drained = duty.round;
    }
    next = is_over ? duties_.erase(next) : std::next(next);
  }
  std::erase_if(missing_,
                [&](NodeId node) { return node != NodeId() && !peer_sessions_.is_open(node); });
  if (now >= next_deadline()) {
    rare_branch<"a drain runs out of patience">();
    missing_.clear();
  }
  while (!waiting_.empty() && missing_.empty() &&
         (waiting_.front().last_round <= round_ || now >= next_deadline())) {
    const records::NodeBarrier& barrier = waiting_.front().barrier;
    router_.to_fronts().tell(barrier.from, Done{barrier.token});
    waiting_.pop_front();
  }
  if (!waiting_.empty() && missing_.empty()) {
    begin_round(now);
  }
}

void Drains::begin_round(Instant now) {
  begin_duty(NodeId(), ++round_, now);
  missing_ = {NodeId()};
  for (const NodeId node : peer_sessions_.partners()) {
    if (peer_sessions_.is_open(node)) {
      peer_sessions_.to(node).drain_request = round_;
      missing_.insert(node);
    }
  }
}

void Drains::begin_duty(NodeId asker, std::uint64_t round, Instant now) {
  duties_[asker] = {round, ++calls_, end_of_patience(now)};
  router_.to_fronts().tell_every(shards_.identity().thread_count,
                                 records::RoutesTold{{}, NodeId(), calls_});
}

bool Drains::is_done(Duty& duty) const {
  if (std::ranges::min(heard_) < duty.call) {
    return false;
  }
  if (!duty.marks) {
    duty.marks = marks();
  }
  std::erase_if(*duty.marks, [&](const Mark& mark) { return has_left(mark); });
  return duty.marks->empty();
}

std::vector<Drains::Mark> Drains::marks() const {
  std::vector<Mark> all;
  for (const KnownShard& known : shards_.known()) {
    Mark& mark = all.emplace_back(
        Mark{known.id(), known.client().lane().end(), known.client().last_with_message()});
    if (const LocalShard* led = shards_.led(known.id())) {
      mark.outboxes = led->replica->shard().outboxes().lasts();
      // A node that is alone keeps no list of its requests. The next entry takes those that wait.
      mark.entry = raft::LogIndex(
          shards_.core(known.id()).log().last().index.value() +
          (!shards_.identity().is_clustered && !led->leadership->proposals().empty() ? 1 : 0));
    }
  }
  return all;
}

bool Drains::has_left(const Mark& mark) const {
  const ShardClient& client = shards_.known().at(mark.shard).client();
  if (client.is_down()) {
    return true;
  }
  if (client.lane().has_any_before(mark.lane_end) || client.awaits(mark.last_request)) {
    return false;
  }
  const LocalShard* led = shards_.led(mark.shard);
  if (led == nullptr) {
    return true;
  }
  return (led->replica->applied() >= mark.entry || led->leadership->proposals().empty()) &&
         std::ranges::none_of(mark.outboxes, [&](const auto& last) {
           return led->replica->shard().outboxes().is_awaited(last.first, last.second);
         });
}

}  // namespace godwit::shard_server
