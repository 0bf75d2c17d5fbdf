#include "broker/shard_server/server/retained_barriers.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/records/message_record.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

// --- the readers of this process -----------------------------------------------------------------

void RetainedBarriers::ask_leaders(Instant now) {
  if (now < reads_.next_deadline()) {
    return;
  }
  std::vector<ShardId> all;
  all.reserve(shards_.size());
  for (const LocalShard& local : shards_) {
    all.push_back(local.id);
  }
  for (const ShardId shard : reads_.to_ask(all, now)) {
    if (planted(Mutant::kReadsUnconfirmed)) {
      reads_.answered({shard, reads_.number(), 0});
    } else if (const auto leader = shards_.leader_of(shard)) {
      if (peer_sessions_.is_open(*leader)) {
        peer_sessions_.to(*leader).read_queries.push_back({shard, reads_.number()});
      }
    } else {
      read_index({shard, reads_.number()}, shards_.identity().node);
    }
  }
}

void RetainedBarriers::answer_readers() {
  look_at_outboxes();
  const auto applied = [this](ShardId shard) { return shards_.replica(shard).applied(); };
  const std::vector<Reads::Reader> readers = reads_.take_done(applied);
  const bool has_new = std::ranges::any_of(readers, [](const auto& one) { return !one.is_second; });
  const std::vector<Promised> retained = has_new ? promised_by_all(false) : std::vector<Promised>();
  for (const Reads::Reader& reader : readers) {
    if (reader.is_second) {
      router_.to_fronts().tell(reader.barrier.from, Done{reader.barrier.token});
      --readers_;
      continue;
    }
    const auto& of = reader.barrier.of;
    BehindOutboxes behind{{reader.barrier, true}, {}};
    if (reader.barrier.covers_queues) {
      behind.promised = promised_by_all(true);
    } else {
      std::ranges::copy_if(retained, std::back_inserter(behind.promised),
                           [&](const Promised& one) { return !of || *of == one.to; });
    }
    if (behind.promised.empty() || planted(Mutant::kReadsBeforeOutboxes)) {
      reads_.wait(behind.reader);
    } else {
      behind_outboxes_.push_back(std::move(behind));
    }
  }
}

// Returns the last message that matters in each lane between shards; earlier ones arrive first.
std::vector<RetainedBarriers::Promised> RetainedBarriers::promised_by_all(
    bool covers_queues) const {
  std::vector<Promised> promised;
  for (const LocalShard& source : shards_) {
    const auto& outboxes = source.replica->shard().outboxes();
    if (outboxes.bytes() == 0) {
      continue;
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
  return promised;
}

void RetainedBarriers::look_at_outboxes() {
  std::erase_if(behind_outboxes_, [&](BehindOutboxes& one) {
    std::erase_if(one.promised, [&](const Promised& what) {
      // The outboxes of a replica that is being renewed say nothing about what has arrived.
      const LocalShard& source = shards_.at(what.from);
      return !source.kept &&
             source.replica->shard().outboxes().find(what.to, what.sequence) == nullptr;
    });
    if (one.promised.empty()) {
      reads_.wait(one.reader);
    }
    return one.promised.empty();
  });
}

// --- queries to the leaders here -----------------------------------------------------------------

void RetainedBarriers::read_index(const records::ReadQuery& query, NodeId asker) {
  const raft::ReadToken token(++last_read_);
  if (shards_.find(query.shard) != nullptr && shards_.driver().read(group_of(query.shard), token)) {
    queries_.emplace(token, Query{asker, query.number});
  }
}

void RetainedBarriers::read_ready(ShardId shard, raft::ReadToken token) {
  const auto query = queries_.extract(token);
  if (query.empty()) {
    return;
  }
  const records::ReadIndex index{shard, query.mapped().number,
                                 shards_.replica(shard).applied().value()};
  if (query.mapped().node == shards_.identity().node) {
    reads_.answered(index);
  } else {
    peer_sessions_.to(query.mapped().node).read_indexes.push_back(index);
  }
}

}  // namespace godwit::shard_server
