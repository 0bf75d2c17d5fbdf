#include "broker/shard_server/server/routes/topic_reads.h"

#include <algorithm>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

void TopicReads::wait(const records::RetainedBarrier& barrier) {
  const std::size_t count = barrier.of ? 1 : shards_.size();
  const auto reader = std::make_shared<Reader>(
      Reader{barrier.from, {barrier.token, std::vector<std::uint64_t>(count)}, count});
  for (std::size_t place = 0; place < count; ++place) {
    const ShardId shard = barrier.of.value_or(ShardId(static_cast<std::uint16_t>(place)));
    rounds_[{shard, *barrier.reader}].next.push_back(reader);
  }
}

std::vector<records::ReadQuery> TopicReads::take_queries(Instant now) {
  std::vector<records::ReadQuery> queries;
  for (auto& [shards, round] : rounds_) {
    if (round.current.empty()) {
      round.current.swap(round.next);
      round.number = ++last_number_;
    }
    if (now >= round.asks_at) {
      round.asks_at = now + kRepeatInterval;
      queries.push_back({.shard = shards.first, .number = round.number, .reader = shards.second});
    }
  }
  return queries;
}

void TopicReads::answered(const records::ReadIndex& index) {
  const auto found = rounds_.find({index.shard, *index.reader});
  if (found != rounds_.end() && found->second.number == index.number && !found->second.reply) {
    found->second.reply = index;
    found->second.asks_at = kNever;
  }
}

void TopicReads::answer_readers() {
  for (auto next = rounds_.begin(); next != rounds_.end();) {
    const ShardId shard = next->first.first;
    Round& round = next->second;
    if (std::as_const(shards_).known().at(shard).client().is_down()) {
      round.reply = {.shard = shard, .version = records::ReadBegins::kDown};
    }
    if (!round.reply ||
        std::as_const(shards_).known().at(shard).applied().value() < round.reply->index) {
      ++next;
      continue;
    }
    for (const std::shared_ptr<Reader>& reader : round.current) {
      std::vector<std::uint64_t>& versions = reader->answer.versions;
      versions[shard.value() % versions.size()] = round.reply->version;
      if (--reader->missing == 0) {
        router_.to_fronts().tell(reader->from, std::move(reader->answer));
      }
    }
    round = {.next = std::move(round.next)};
    next = round.next.empty() ? rounds_.erase(next) : std::next(next);
  }
}

Instant TopicReads::next_deadline() const {
  Instant soonest = kNever;
  for (const auto& [shards, round] : rounds_) {
    soonest = std::min(soonest, round.asks_at);
  }
  return soonest;
}

// An entry in flight may have been made before this node knew the reader's route.
void TopicReads::hold(NodeId asker, const records::ReadQuery& query) {
  Held& held = held_[{asker, query.shard, *query.reader}];
  if (!held.reply.reader || held.reply.number != query.number) {
    held = {{query.shard, query.number, shards_.core(query.shard).log().last().index.value(),
             query.reader}};
  }
}

bool TopicReads::is_due(Held& held, NodeId asker, const ShardReplica& replica) {
  const shard::Outboxes& outboxes = replica.shard().outboxes();
  const bool is_hasty = planted(Mutant::kReadsBeforeCopies);
  if (held.copies.empty()) {
    if (replica.applied().value() < held.reply.index && !is_hasty) {
      return false;
    }
    held.reply.index = replica.applied().value();
    held.reply.version = replica.shard().last_version();
    const ShardId reader = *held.reply.reader;
    held.copies = {{reader, outboxes.last(reader)}, {asker, outboxes.last(asker)}};
  }
  return is_hasty || std::ranges::none_of(held.copies, [&](const records::OutboxDone& last) {
           return outboxes.waits(last.destination, last.sequence);
         });
}

std::vector<std::pair<NodeId, records::ReadIndex>> TopicReads::take_replies() {
  std::vector<std::pair<NodeId, records::ReadIndex>> replies;
  for (auto next = held_.begin(); next != held_.end();) {
    const NodeId asker = std::get<NodeId>(next->first);
    const LocalShard* led = std::as_const(shards_).led(next->second.reply.shard);
    const bool is_answered = led != nullptr && is_due(next->second, asker, *led->replica);
    if (is_answered) {
      replies.emplace_back(asker, next->second.reply);
    }
    next = is_answered || led == nullptr ? held_.erase(next) : std::next(next);
  }
  return replies;
}

}  // namespace godwit::shard_server
