#include "broker/shard_server/server/routes/retained_barriers.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/records/message_record.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

// --- the readers of this process -----------------------------------------------------------------

void RetainedBarriers::ask_leaders(Instant now) {
  for (const records::ReadQuery& query : topic_reads_.take_queries(now)) {
    ask(query);
  }
  if (now < reads_.next_deadline()) {
    return;
  }
  std::vector<ShardId> all;
  all.reserve(shards_.size());
  for (const KnownShard& known : shards_.known()) {
    all.push_back(known.id());
  }
  const std::vector<ShardId> asked = reads_.to_ask(all, now);
  const records::ReadQuery::Behind of_outlines = reads_.behind();
  for (const ShardId shard : asked) {
    const auto behind =
        shards_.current(shard) == nullptr ? of_outlines : records::ReadQuery::Behind::kNothing;
    ask({shard, reads_.number(), behind});
  }
}

void RetainedBarriers::ask(const records::ReadQuery& query) {
  if (planted(Mutant::kReadsUnconfirmed)) {
    answered({query.shard, query.number, 0, query.reader, UINT64_MAX});
  } else if (const auto leader = shards_.leader_of(query.shard); !leader) {
    read_index({.shard = query.shard, .number = query.number, .reader = query.reader},
               shards_.identity().node);
  } else if (peer_sessions_.is_open(*leader)) {
    peer_sessions_.to(*leader).read_queries.push_back(query);
  }
}

void RetainedBarriers::answer_readers() {
  for (const auto& [node, index] : topic_reads_.take_replies()) {
    reply(node, index);
  }
  topic_reads_.answer_readers();
  skip_down_shards();
  look_at_outboxes();
  const auto applied = [this](ShardId shard) { return shards_.known().at(shard).applied(); };
  const std::vector<Reads::Reader> readers = reads_.take_done(applied);
  const bool has_new = std::ranges::any_of(readers, [](const auto& one) { return !one.is_second; });
  const std::vector<Promised> retained = has_new ? promised_by_all(false) : std::vector<Promised>();
  for (const Reads::Reader& reader : readers) {
    if (reader.is_second) {
      finish(reader);
      continue;
    }
    const auto& of = reader.barrier.of;
    BehindOutboxes behind{{reader.barrier, true, reader.missed}, {}};
    if (reader.barrier.covers_queues) {
      behind.promised = promised_by_all(true);
    } else {
      std::ranges::copy_if(retained, std::back_inserter(behind.promised),
                           [&](const Promised& one) { return !of || *of == one.to; });
    }
    if (behind.promised.empty() || planted(Mutant::kReadsBeforeOutboxes)) {
      reads_.wait(behind.reader);
    } else {
      rare_branch<"a read waits for outboxes">();
      behind_outboxes_.push_back(std::move(behind));
    }
  }
}

void RetainedBarriers::skip_down_shards() {
  bool has_down = false;
  for (const KnownShard& known : std::as_const(shards_).known()) {
    if (readers_ > 0 && known.client().is_down()) {
      has_down = true;
      reads_.skip(known.id());
    }
  }
  if (!has_down) {
    std::ranges::for_each(std::exchange(stalled_, {}),
                          [&](const auto& one) { reads_.wait({one}); });
  }
}

void RetainedBarriers::finish(const Reads::Reader& reader) {
  const records::RetainedBarrier& barrier = reader.barrier;
  if (reader.missed.empty()) {
    router_.to_fronts().tell(barrier.from, Done{barrier.token});
  } else if (barrier.skips_down) {
    records::ReadBegins answer{barrier.token, std::vector<std::uint64_t>(shards_.size())};
    for (const ShardId shard : reader.missed) {
      answer.versions[shard.value()] = records::ReadBegins::kDown;
    }
    router_.to_fronts().tell(barrier.from, std::move(answer));
  } else {
    stalled_.push_back(barrier);
    return;
  }
  --readers_;
}

void RetainedBarriers::source_changed(ShardId shard) {
  reads_.begin_anew();
  for (const BehindOutboxes& one : std::exchange(behind_outboxes_, {})) {
    reads_.wait({one.reader.barrier});
  }
  // The other nodes repeat their queries.
  std::erase_if(held_queries_, [&](const auto& one) { return one.first.second == shard; });
  std::erase_if(queries_, [&](const auto& one) { return one.second.asked.shard == shard; });
}

// Adds the last message that matters in each lane to another shard; earlier ones arrive first.
void RetainedBarriers::add_promised(const LocalShard& source, bool covers_queues,
                                    std::vector<Promised>& promised) {
  const auto& outboxes = source.replica->shard().outboxes();
  if (outboxes.bytes() == 0) {
    return;
  }
  outboxes.for_each([&](const records::Destination& destination, records::LaneSequence sequence,
                        const records::OutboxRow& row) {
    const auto* to = std::get_if<ShardId>(&destination);
    if (to == nullptr || !(covers_queues || records::is_to_retain(row.message))) {
      return;
    }
    if (promised.empty() || promised.back().from != source.id || promised.back().to != *to) {
      promised.push_back({source.id, *to, {}});
    }
    promised.back().sequence = sequence;
  });
}

// For the shards whose outlines this node follows, their leaders have waited already.
std::vector<RetainedBarriers::Promised> RetainedBarriers::promised_by_all(
    bool covers_queues) const {
  std::vector<Promised> promised;
  for (const LocalShard& source : shards_) {
    if (!source.known.follows_outline() && !source.client.is_down()) {
      add_promised(source, covers_queues, promised);
    }
  }
  return promised;
}

bool RetainedBarriers::have_arrived(std::vector<Promised>& promised) {
  std::erase_if(promised, [&](const Promised& what) {
    // The outboxes of a replica that is being renewed say nothing about what has arrived.
    const LocalShard& source = shards_.at(what.from);
    return !source.kept && !source.replica->shard().outboxes().is_awaited(what.to, what.sequence);
  });
  return promised.empty();
}

void RetainedBarriers::look_at_outboxes() {
  std::erase_if(behind_outboxes_, [&](BehindOutboxes& one) {
    const auto is_stuck = [&](const Promised& what) {
      return std::as_const(shards_).known().at(what.from).client().is_down();
    };
    if (std::ranges::any_of(one.promised, is_stuck)) {
      reads_.wait({one.reader.barrier});  // It begins anew, and notes which shards it misses.
      return true;
    }
    if (have_arrived(one.promised)) {
      reads_.wait(one.reader);
    }
    return one.promised.empty();
  });
  for (auto next = held_queries_.begin(); next != held_queries_.end();) {
    const auto [node, shard] = next->first;
    const LocalShard* local = shards_.find(shard);
    const bool is_applied = local != nullptr && local->replica->applied() >= next->second.last;
    const bool is_done = is_applied && have_arrived(next->second.promised);
    if (is_done) {
      reply(node, shard, next->second.number);
    }
    const bool is_void = (!is_applied && std::as_const(shards_).led(shard) == nullptr) ||
                         (node != shards_.identity().node && !peer_sessions_.is_open(node));
    next = is_done || is_void ? held_queries_.erase(next) : std::next(next);
  }
}

// --- queries to the leaders here -----------------------------------------------------------------

void RetainedBarriers::read_index(const records::ReadQuery& query, NodeId asker) {
  if (const auto held = held_queries_.find({asker, query.shard});
      !query.reader && held != held_queries_.end() && held->second.number == query.number) {
    return;  // The query is repeated while it waits.
  }
  const raft::ReadToken token(++last_read_);
  if (shards_.find(query.shard) != nullptr && shards_.driver().read(group_of(query.shard), token)) {
    queries_.emplace(token, Query{asker, query});
  }
}

void RetainedBarriers::confirm(ShardId shard, std::function<void()> then) {
  const raft::ReadToken token(++last_read_);
  if (shards_.find(shard) != nullptr && shards_.driver().read(group_of(shard), token)) {
    queries_.emplace(token, Query{{}, {}, std::move(then)});
  }
}

void RetainedBarriers::read_ready(ShardId shard, raft::ReadToken token) {
  const auto query = queries_.extract(token);
  if (query.empty()) {
    return;
  }
  using Behind = records::ReadQuery::Behind;
  const auto& [node, asked, then] = query.mapped();
  if (then) {
    then();
    return;
  }
  if (asked.reader) {
    topic_reads_.hold(node, asked);
    return;
  }
  // Just after a rise, an entry in flight may have a value with a version, which no route awaits.
  HeldQuery held{
      asked.number,
      shards_.identity().is_clustered ? shards_.core(shard).log().last().index : raft::LogIndex(),
      {}};
  if (asked.behind != Behind::kNothing && !planted(Mutant::kEdgeReadsBeforeOutboxes)) {
    add_promised(shards_.at(shard), asked.behind == Behind::kAll, held.promised);
  }
  if (!held.promised.empty()) {
    rare_branch<"a leader holds the read of an outline">();
  }
  if (held.promised.empty() && shards_.replica(shard).applied() >= held.last) {
    reply(node, shard, asked.number);
  } else {
    held_queries_[{node, shard}] = std::move(held);
  }
}

void RetainedBarriers::reply(NodeId node, ShardId shard, std::uint64_t number) {
  reply(node, {shard, number, shards_.at(shard).replica->applied().value()});
}

void RetainedBarriers::reply(NodeId node, const records::ReadIndex& index) {
  LocalShard& local = shards_.at(index.shard);
  if (node == shards_.identity().node) {
    answered(index);
    return;
  }
  peer_sessions_.to(node).read_indexes.push_back(index);
  shards_.driver().tell_commit(group_of(index.shard));
  if (local.leadership) {
    local.leadership->feeds().promise(node, local.replica->applied());
  }
}

}  // namespace godwit::shard_server
