// Handles retained messages in a cluster (P-10). Each node has a replica of every shard and tells
// its fronts which retained messages the replicas store. Before a client reads retained messages on
// a node, every acknowledged retained message must have arrived there.
#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {

// --- retained messages for the fronts ------------------------------------------------------------

void ShardServer::tell_retained(ShardId shard, std::string record, std::chrono::milliseconds age) {
  answers_.tell(records::home_of(shard, identity_.thread_count),
                records::RetainedTold{shard, std::move(record), age});
}

void ShardServer::tell_retained(ShardId shard, const shard::Effects& effects) {
  for (const shard::Event& event : effects.events) {
    if (const auto* kept = std::get_if<shard::RetainedStored>(&event)) {
      tell_retained(shard, kept->record, {});
    }
  }
}

void ShardServer::for_each_retained_of(
    ShardId shard,
    const std::function<void(ByteView record, std::chrono::milliseconds age)>& visit) {
  shard::Shard& state = replica(shard).shard();
  const auto read = state.for_each_retained(
      [&](records::ShardTime time, ByteView record) { visit(record, state.time() - time); });
  if (!read) {
    fail_with(shard, read.error().text);
  }
}

std::set<std::pair<TenantId, std::string>> ShardServer::retained_topics(ShardId shard) {
  std::set<std::pair<TenantId, std::string>> topics;
  for_each_retained_of(shard, [&](ByteView record, std::chrono::milliseconds /*age*/) {
    BigEndianReader reader(record);
    if (const auto message = records::take_record(reader)) {
      topics.emplace(message->tenant, message->topic.text());
    }
  });
  return topics;
}

void ShardServer::tell_all_retained(ShardId shard,
                                    std::set<std::pair<TenantId, std::string>> before) {
  for_each_retained_of(shard, [&](ByteView record, std::chrono::milliseconds age) {
    BigEndianReader reader(record);
    if (const auto message = records::take_record(reader)) {
      before.erase({message->tenant, std::string(message->topic.text())});
      tell_retained(shard, std::string(as_text(record)), age);
    }
  });
  for (const auto& [tenant, topic] : before) {
    Bytes gone;
    records::append_record(
        gone, {.tenant = tenant, .topic = mqtt::TopicName::from_checked(topic), .to_retain = true});
    tell_retained(shard, std::string(as_text(gone)), {});
  }
}

// --- reads ---------------------------------------------------------------------------------------

void ShardServer::ask_leaders(Instant now) {
  look_at_outboxes();
  if (now < reads_.next_deadline()) {
    return;
  }
  std::vector<ShardId> all;
  all.reserve(replicas_.size());
  for (const auto& [shard, replica] : replicas_) {
    all.push_back(shard);
  }
  for (const ShardId shard : reads_.to_ask(all, now)) {
    if (planted(Mutant::kReadsUnconfirmed)) {
      reads_.answered({shard, reads_.number(), 0});
    } else if (const auto leader = leader_of(shard)) {
      if (peer_sessions_.is_open(*leader)) {
        peer_sessions_.to(*leader).read_queries.push_back({shard, reads_.number()});
      }
    } else {
      read_index({shard, reads_.number()}, identity_.node);
    }
  }
}

void ShardServer::read_index(const records::ReadQuery& query, NodeId asker) {
  const raft::ReadToken token(++last_read_);
  if (driver_.find(group_of(query.shard)) != nullptr &&
      driver_.read(group_of(query.shard), token)) {
    readers_.emplace(token, Reader{asker, query.number});
  }
}

void ShardServer::read_ready(raft::GroupId group, raft::ReadToken token) {
  const auto reader = readers_.extract(token);
  if (reader.empty()) {
    return;
  }
  const ShardId shard = shard_of(group);
  const records::ReadIndex index{shard, reader.mapped().number, replica(shard).applied().value()};
  if (reader.mapped().node == identity_.node) {
    reads_.answered(index);
  } else {
    peer_sessions_.to(reader.mapped().node).read_indexes.push_back(index);
  }
}

// A lost read needs no reply, because the node that asked repeats its query.
void ShardServer::read_lost(raft::GroupId /*group*/, raft::ReadToken token) {
  readers_.erase(token);
}

void ShardServer::answer_readers() {
  const auto applied = [this](ShardId shard) { return replica(shard).applied(); };
  const std::vector<Reads::Reader> readers = reads_.take_done(applied);
  const bool has_new = std::ranges::any_of(readers, [](const auto& one) { return !one.is_second; });
  const std::vector<Promised> promised = has_new ? promised_by_all() : std::vector<Promised>();
  for (const Reads::Reader& reader : readers) {
    if (reader.is_second) {
      answers_.tell(reader.barrier.from, Done{reader.barrier.token});
      continue;
    }
    const auto& of = reader.barrier.of;
    BehindOutboxes behind{{reader.barrier, true}, {}};
    std::ranges::copy_if(promised, std::back_inserter(behind.promised),
                         [&](const Promised& one) { return !of || *of == one.to; });
    if (behind.promised.empty() || planted(Mutant::kReadsBeforeOutboxes)) {
      reads_.wait(behind.reader);
    } else {
      behind_outboxes_.push_back(std::move(behind));
    }
  }
}

// Returns the last message to be retained in each lane between shards; earlier ones arrive first.
std::vector<ShardServer::Promised> ShardServer::promised_by_all() {
  std::vector<Promised> promised;
  for (const auto& [shard, replica] : replicas_) {
    if (replica->shard().outboxes().bytes() == 0) {
      continue;
    }
    const ShardId source = shard;  // Clang 14 cannot capture a structured binding.
    replica->shard().outboxes().for_each([&](const records::Destination& destination,
                                             LaneSequence sequence, const records::OutboxRow& row) {
      const auto* to = std::get_if<ShardId>(&destination);
      if (to == nullptr || !records::is_to_retain(row.message)) {
        return;
      }
      if (promised.empty() || promised.back().from != source || promised.back().to != *to) {
        promised.push_back({source, *to, {}});
      }
      promised.back().sequence = sequence;
    });
  }
  return promised;
}

void ShardServer::look_at_outboxes() {
  std::erase_if(behind_outboxes_, [&](BehindOutboxes& one) {
    std::erase_if(one.promised, [&](const Promised& what) {
      return replica(what.from).shard().outboxes().find(what.to, what.sequence) == nullptr;
    });
    if (one.promised.empty()) {
      reads_.wait(one.reader);
    }
    return one.promised.empty();
  });
}

}  // namespace godwit::shard_server
