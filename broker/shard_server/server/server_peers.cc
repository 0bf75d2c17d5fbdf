// Implements the Raft driver's ports for messages and snapshots, and takes input from other nodes.
#include <map>
#include <utility>

#include "base/check.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {

// --- input ---------------------------------------------------------------------------------------

void ShardServer::receive(NodeId from, replica::Frame frame) {
  driver_.receive(from, std::move(frame));
}

void ShardServer::unreachable(NodeId node) {
  peer_sessions_.lost(node);
  incoming_snapshots_.unreachable(node);
  driver_.unreachable(node);
}

void ShardServer::delayed(NodeId node) {
  if (!planted(Mutant::kIgnoresDelays)) {
    driver_.delayed(node);
  }
}

Result<void, replica::SnapshotRefusal> ShardServer::receive_chunk(NodeId from, ByteView chunk) {
  auto taken = incoming_snapshots_.take(from, chunk, driver_);
  if (!taken) {
    return fail(taken.error());
  }
  if (std::optional<raft::Message>& message = *taken) {
    const raft::GroupId group = message->group;
    replica::Frame frame;
    frame.messages.push_back(*std::move(message));
    driver_.receive(from, std::move(frame));
    // A Raft core is ahead of its disk only while it waits for an accepted snapshot to be stored.
    const raft::Log& log = driver_.find(group)->log();
    if (log.applied() <= log.durable()) {
      incoming_snapshots_.dismiss(group);
    }
  }
  return {};
}

void ShardServer::snapshot_sent(replica::SnapshotId id, raft::GroupId group, raft::ReplicaId to,
                                std::optional<raft::LogPosition> sent) {
  // Only the newest snapshot counts: a re-elected leader starts another, and the follower drops the
  // first.
  if (const auto newest = sending_.find({group, to});
      newest != sending_.end() && newest->second == id) {
    sending_.erase(newest);
    driver_.snapshot_sent(group, to, sent);
  }
}

// --- Transport -----------------------------------------------------------------------------------

void ShardServer::send(NodeId to, replica::Frame frame) {
  std::vector<raft::Message>& messages = to_peers_.frames[to].messages;
  messages.insert(messages.end(), std::make_move_iterator(frame.messages.begin()),
                  std::make_move_iterator(frame.messages.end()));
}

void ShardServer::send_snapshot(NodeId to, raft::Message message) {
  const replica::SnapshotId id(ports_.random.next_u64());
  const auto last = std::get<raft::InstallSnapshot>(message.body).meta.last;
  CHECK(opened_);
  sending_[{message.group, message.to}] = id;
  to_peers_.snapshots.push_back(
      {id, to, message.group, message.to, last,
       std::make_unique<replica::SnapshotSource>(id, message, *std::exchange(opened_, {}),
                                                 &prefix_of, limits_.snapshot_chunk_bytes)});
}

// --- StateMachine --------------------------------------------------------------------------------

std::optional<raft::InstallSnapshot> ShardServer::snapshot(raft::GroupId group) {
  auto stored = replica::open_state(ports_.store, group);
  if (!stored) {
    fail_with(shard_of(group), stored.error().text);
    return std::nullopt;
  }
  opened_ = *std::move(stored);
  return opened_ ? std::optional(raft::InstallSnapshot{.meta = opened_->state.applied})
                 : std::nullopt;
}

void ShardServer::install(raft::GroupId group, const raft::InstallSnapshot& snapshot) {
  const ShardId shard = shard_of(group);
  if (!failure_.empty()) {
    return;
  }
  // Counts, for each filter, how many more sessions subscribe to it than before.
  std::map<std::pair<TenantId, std::string>, std::int64_t> routes;
  for_each_route_of(shard, [&](const RouteTold& route) { --routes[{route.tenant, route.filter}]; });
  auto retained = retained_topics(shard);
  const auto installed = replica(shard).install(snapshot.meta, replica::generation_of(snapshot));
  if (!installed) {
    fail_with(shard, installed.error().text);
    return;
  }
  for_each_route_of(shard, [&](const RouteTold& route) { ++routes[{route.tenant, route.filter}]; });
  for (const auto& [route, difference] : routes) {
    for (std::int64_t left = std::abs(difference); left > 0; --left) {
      if (!planted(Mutant::kKeepsReplacedRoutes)) {
        answers_.tell_every(identity_.thread_count,
                            RouteTold{shard, route.first, route.second, difference > 0});
      }
    }
  }
  tell_all_retained(shard, std::move(retained));
  know_routes(shard, replica(shard), snapshot.meta.last.index);
  incoming_snapshots_.installed(group);
  has_applied_ = true;
}

}  // namespace godwit::shard_server
