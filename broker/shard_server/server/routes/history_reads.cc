#include "broker/shard_server/server/routes/history_reads.h"

#include <algorithm>
#include <utility>

#include "broker/shard/maintenance/directory.h"

namespace godwit::shard_server {

using records::HistoryAsk;

HistoryReads::HistoryReads(const Needs& needs, MetricSheet& metrics)
    : needs_(needs),
      slices_(metrics.add({MetricKind::kCounter, "godwit_history_slices_total",
                           "Slices of histories that were read here for any node."})),
      dropped_(metrics.add({MetricKind::kCounter, "godwit_history_reads_put_off_total",
                            "Reads of a history that found no leader, or a busy one."})) {}

void HistoryReads::ask(HistoryAsk ask) {
  const auto leader = needs_.peers.exist() ? needs_.shards.leader_of(ask.shard) : std::nullopt;
  if (!leader) {
    hear(NodeId(), std::move(ask));
  } else if (needs_.peers.sessions().is_open(*leader)) {
    needs_.peers.sessions().to(*leader).history_asks.push_back(std::move(ask));
  } else {
    dropped_.increment();
  }
}

void HistoryReads::hear(NodeId from, HistoryAsk ask) {
  const ShardId shard = ask.shard;
  if (needs_.shards.led(shard) == nullptr ||
      ready_.size() + scans_.size() + follower_count_ >= kAsksMax) {
    dropped_.increment();
    return;
  }
  Asked asked{from, std::move(ask), needs_.shards.now() + kFollowTime};
  if (asked.ask.kind == HistoryAsk::Kind::kFind && needs_.peers.exist()) {
    // A deposed leader would hide messages that were acknowledged before the reader began.
    needs_.barriers.confirm(shard, [this, asked] { ready_.push_back(asked); });
  } else if (asked.ask.kind == HistoryAsk::Kind::kForward) {
    scans_.push_back(std::move(asked));
  } else {
    ready_.push_back(std::move(asked));
  }
}

Instant HistoryReads::due(ShardId shard, const Following& following) const {
  const LocalShard* local = needs_.shards.led(shard);
  const bool is_same = local != nullptr && local->replica->applied() == following.seen;
  return std::max(following.looked + kFollowPause, is_same ? following.until : Instant::min());
}

Instant HistoryReads::next_deadline() const {
  Instant next = !ready_.empty() ? Instant::min() : scans_.empty() ? kNever : scans_at_;
  for (const auto& [shard, following] : following_) {
    next = std::min(next, due(shard, following));
  }
  return next;
}

void HistoryReads::wake(ShardId shard, Following& following, Instant now) {
  const LocalShard* local = needs_.shards.led(shard);
  following.looked = now;
  following.until = kNever;
  follower_count_ -= std::erase_if(following.asks, [&](const Asked& one) {
    const auto* history =
        local == nullptr ? nullptr
                         : local->replica->shard().sessions().find(TenantId(), one.ask.client_id);
    if (history != nullptr && history->row.next_sequence.value() == one.ask.sequence &&
        now < one.until) {
      following.seen = local->replica->applied();
      following.until = std::min(following.until, one.until);
      return false;
    }
    ready_.push_back(one);
    return true;
  });
}

void HistoryReads::advance(Instant now) {
  for (auto& [shard, following] : following_) {
    if (now >= due(shard, following)) {
      wake(shard, following, now);
    }
  }
  serve_some(ready_, shard::HistoryScan::kWorkMax, now);
  if (!scans_.empty() && now >= scans_at_) {
    scan(now);
  }
  std::erase_if(following_, [](const auto& one) { return one.second.asks.empty(); });
}

void HistoryReads::scan(Instant now) {
  std::uint64_t applied = 0;
  for (const LocalShard& local : std::as_const(needs_.shards)) {
    applied += local.replica->applied().value();
  }
  if (std::exchange(applied_, applied) != applied) {
    written_until_ = now + kWrittenTime;
  }
  if (now < written_until_) {
    scans_at_ = now + serve_some(scans_, kWrittenSliceWork, now) * kScanPause;
  } else {
    serve_some(scans_, shard::HistoryScan::kWorkMax, now);
  }
}

std::int64_t HistoryReads::serve_some(std::deque<Asked>& asks, std::int64_t work_max, Instant now) {
  std::int64_t work = 0;
  while (work < work_max && !asks.empty()) {
    Asked asked = std::move(asks.front());
    asks.pop_front();
    work += serve(std::move(asked), work_max, now);
  }
  return work;
}

std::int64_t HistoryReads::serve(Asked asked, std::int64_t work_max, Instant now) {
  const ShardId shard = asked.ask.shard;
  const LocalShard* local = needs_.shards.led(shard);
  if (local == nullptr) {
    dropped_.increment();
    return 1;
  }
  ShardReplica& replica = *local->replica;
  shard::HistoryScan scan =
      shard::Directory(replica.shard(), replica.clock().at(now)).scan(asked.ask);
  auto slice = scan.run(work_max);
  const std::int64_t work = scan.work();
  if (!slice) {
    needs_.shards.fail_with(group_of(shard), slice.error().text);
  } else if (asked.ask.kind == HistoryAsk::Kind::kFollow && slice->places.empty() &&
             slice->life != 0 && slice->next == slice->end && now < asked.until) {
    asked.ask.sequence = slice->next;
    Following& following = following_[shard];
    if (following.asks.empty()) {
      following = {.asks = {}, .seen = replica.applied(), .looked = now};
    }
    following.until = std::min(following.until, asked.until);
    following.asks.push_back(std::move(asked));
    ++follower_count_;
  } else {
    answer(asked, *std::move(slice));
  }
  return work;
}

void HistoryReads::answer(const Asked& asked, records::HistorySlice slice) {
  if (const auto ref = records::ref_in(as_bytes(slice.record))) {
    needs_.storage.payloads().store().touch(*ref);  // It stays until the reader's node has it.
  }
  slices_.increment();
  if (asked.node == NodeId()) {
    needs_.router.to_fronts().tell(asked.ask.from, std::move(slice));
  } else if (needs_.peers.sessions().is_open(asked.node)) {
    needs_.router.send(asked.node, asked.ask.from, std::move(slice));
  }
}

}  // namespace godwit::shard_server
