#include "broker/shard_server/server/shard_storage.h"

#include <utility>

#include "base/check.h"
#include "broker/shard_server/replica/front_feed.h"

namespace godwit::shard_server {

Finished finished(const replica::CommitWork& work) {
  Finished finished{.number = work.number};
  for (const replica::StateWrite& state : work.states) {
    finished.states.push_back(state.group);
  }
  finished.staged = work.staged.size();
  return finished;
}

Result<void, shard::ApplyError> ShardStorage::add(const ShardReplica& replica, raft::ReplicaId id) {
  auto added = incoming_.add(store_, group_of(replica.shard().id()), id, replica.generation());
  if (!added) {
    return fail(shard::ApplyError{added.error().text});
  }
  return {};
}

void ShardStorage::save_due() {
  const Instant now = shards_.now();
  ShardId next = saved_last_;
  for (std::size_t left = shards_.size(); left > 0 && shards_.failure().empty(); --left) {
    next = shards_.after(next);
    if (ShardReplica& replica = shards_.replica(next); replica.is_save_due(now)) {
      saved_last_ = next;
      shards_.queue().save(replica.save());
      return;
    }
  }
}

void ShardStorage::save_all() {
  for (const LocalShard& local : shards_) {
    // Changes made while the last save is in progress are recovered from the log.
    if (shards_.failure().empty() && !local.replica->saving() &&
        local.replica->saved_index() != shards_.core(local.id).log().applied()) {
      shards_.queue().save(local.replica->save());
    }
  }
}

void ShardStorage::finish(const Finished& finished) {
  for (const raft::GroupId group : finished.states) {
    shards_.replica(shard_of(group)).saved();
  }
  incoming_.written(finished.staged, peers_.output().taken);
  if (finished.number != replica::WriteNumber()) {
    shards_.driver().written(finished.number);
  }
}

void ShardStorage::give_fetched() {
  for (replica::CommitQueue::Answer& answer : shards_.queue().take_fetched()) {
    if (answer.fetched) {
      shards_.driver().fetched(answer.group, *std::move(answer.fetched));
    } else {
      shards_.fail_with(shard_of(answer.group), answer.fetched.error().text);
    }
  }
}

// --- snapshots -----------------------------------------------------------------------------------

std::optional<raft::InstallSnapshot> ShardStorage::open_snapshot(ShardId shard) {
  auto opened = peers_.raft_sender().open_snapshot(store_, group_of(shard));
  if (!opened) {
    shards_.fail_with(shard, opened.error().text);
    return std::nullopt;
  }
  return *std::move(opened);
}

Result<void, replica::SnapshotRefusal> ShardStorage::receive_chunk(NodeId from, ByteView chunk) {
  auto taken = incoming_.take(from, chunk, shards_.driver());
  if (!taken) {
    return fail(taken.error());
  }
  if (std::optional<raft::Message>& message = *taken) {
    const raft::GroupId group = message->group;
    replica::Frame frame;
    frame.messages.push_back(*std::move(message));
    shards_.driver().receive(from, std::move(frame));
    // A Raft core is ahead of its disk only while it waits for an accepted snapshot to be stored.
    const raft::Log& log = shards_.core(shard_of(group)).log();
    if (log.applied() <= log.durable()) {
      incoming_.dismiss(group);
    }
  }
  return {};
}

Result<void, shard::ApplyError> ShardStorage::install(ShardId shard,
                                                      const raft::InstallSnapshot& snapshot,
                                                      Answers& answers) {
  CHECK(shards_.leadership(shard) == nullptr);
  ShardReplica& replica = shards_.replica(shard);
  auto before = front_copy_of(replica.shard());
  if (!before) {
    return fail(std::move(before.error()));
  }
  if (auto installed = replica.install(snapshot.meta, replica::generation_of(snapshot));
      !installed) {
    return installed;
  }
  incoming_.installed(group_of(shard));
  return replace_front_copy(*std::move(before), replica.shard(), shards_.identity().thread_count,
                            answers);
}

}  // namespace godwit::shard_server
