#include "broker/shard_server/payloads/payloads.h"

#include <algorithm>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/peers/incoming_snapshots.h"

namespace godwit::shard_server {

Result<void, shard::ApplyError> check_payloads(const storage::Reader& rows, shard::Shard& shard,
                                               const std::vector<raft::Entry>& log) {
  PayloadRefs refs = shard.payloads().all();
  for (const raft::Entry& entry : log) {
    std::ranges::copy(refs_of(entry), std::back_inserter(refs));
  }
  for (const PayloadRef& ref : refs) {
    if (const auto whole = shard::check_payload(rows, ref); !whole) {
      return fail(shard::ApplyError{whole.error().text});
    }
  }
  return {};
}

Payloads::Payloads(const Needs& needs)
    : identity_(needs.identity),
      driver_(needs.driver),
      store_(needs.rows, needs.queue, needs.metrics),
      transfers_(store_, needs.peers, needs.limits.copy_bytes_per_second, needs.metrics),
      intake_(needs.identity, needs.limits, store_, transfers_),
      held_(store_, transfers_, needs.metrics) {}

// A node that has not heard of the level yet must not write its formats. It fetches again later.
void Payloads::hear(NodeId from, const records::PayloadNote& note, Instant now) {
  if (identity_.has(membership::Feature::kLargePayloads)) {
    transfers_.hear(from, note, now);
    intake_.hear(from, note, now);
  }
}

void Payloads::unreachable(NodeId node) {
  transfers_.unreachable(node);
  held_.unreachable(node);
}

void Payloads::advance(Instant now, records::Answers& answers) {
  transfers_.advance(now);
  intake_.advance(now, answers);
}

Instant Payloads::next_deadline() const {
  return std::min(transfers_.next_deadline(), intake_.next_deadline());
}

// --- states and logs -----------------------------------------------------------------------------

bool Payloads::follow(const ShardReplica& replica) {
  const shard::PayloadUses::Changes changes = replica.shard().payloads().take_changes();
  bool has_all = true;
  for (const PayloadRef& ref : changes.added) {
    has_all = has_all && store_.has(ref);
    store_.use(ref);
  }
  for (const PayloadRef& ref : changes.removed) {
    if (!planted(Mutant::kPayloadFreedUnsaved)) {
      logs_[group_of(replica.shard().id())].add(replica.applied(), ref, store_);
    }
    store_.release(ref);
  }
  return has_all;
}

void Payloads::forget(const ShardReplica& replica, bool and_log) {
  for (const PayloadRef& ref : replica.shard().payloads().all()) {
    if (!planted(Mutant::kKeepsReplacedPayloads)) {
      store_.release(ref);
    }
  }
  if (and_log) {
    logs_[group_of(replica.shard().id())].release(raft::LogIndex(UINT64_MAX), store_);
  }
}

void Payloads::logged(raft::GroupId group, const std::vector<raft::Entry>& entries) {
  if (store_.empty() || group == membership::kMetaGroup) {
    return;
  }
  for (const raft::Entry& entry : entries) {
    for (const PayloadRef& ref : refs_of(entry)) {
      logs_[group].add(entry.index, ref, store_);
    }
  }
}

void Payloads::trim_log(const ShardReplica& replica) {
  const raft::GroupId id = group_of(replica.shard().id());
  const replica::Group& group = *driver_.find_group(id);
  raft::LogIndex last = replica.saved_index();
  if (const raft::Leader* leader = group.raft.leader()) {
    for (const raft::Progress& peer : leader->peers()) {
      last = std::min(last, peer.match());
    }
  }
  if (!replica.shard().payloads().empty()) {
    // An empty replica then gets a snapshot, whose payloads come at a limited rate.
    driver_.shorten_log(id, raft::LogIndex(1));
  }
  LogUses& log = logs_[id];
  log.release(last, store_);
  if (last < replica.saved_index() && log.bytes() > kLogBytesMax) {
    driver_.shorten_log(id, replica.saved_index());
  }
  log.release(std::min(group.compacted, replica.saved_index()), store_);
}

// A follower does not know what the others lack, and may have become their leader since.
void Payloads::drop_outdated(std::map<NodeId, replica::Frame>& frames) {
  const auto is_gone = [&](const PayloadRef& ref) {
    store_.touch(ref);
    return !store_.has(ref);
  };
  for (auto& [node, frame] : frames) {
    std::erase_if(frame.messages, [&](const raft::Message& message) {
      if (std::ranges::none_of(refs_of(message), is_gone)) {
        return false;
      }
      driver_.shorten_log(message.group,
                          std::get<raft::AppendRequest>(message.body).entries.back().index);
      return true;
    });
  }
}

// --- snapshots -----------------------------------------------------------------------------------

void Payloads::staged(ByteView chunk) {
  const replica::Chunk read = replica::read_chunk(chunk).value();
  for (const PayloadRef& ref : refs_of_chunk(read)) {
    store_.use(ref);
    of_snapshots_.push_back(ref);
    of_chunks_[read.snapshot].push_back(ref);
  }
}

bool Payloads::holds(const ChunkTaken& taken, Instant now) {
  auto refs = of_chunks_.extract(taken.snapshot);
  return refs && held_.holds(taken, std::move(refs.mapped()), now);
}

void Payloads::end_snapshots() {
  for (const PayloadRef& ref : std::exchange(of_snapshots_, {})) {
    store_.release(ref);
  }
}

}  // namespace godwit::shard_server
