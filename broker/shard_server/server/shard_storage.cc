#include "broker/shard_server/server/shard_storage.h"

#include <utility>

#include "base/check.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/replica/front_feed.h"

namespace godwit::shard_server {

Finished finished(const replica::CommitWork& work) {
  Finished finished{.number = work.number};
  for (const replica::StateWrite& state : work.states) {
    finished.states.push_back(state.group);
  }
  finished.staged = work.staged.size();
  finished.has_created = work.creation.has_value();
  return finished;
}

Result<void, shard::ApplyError> ShardStorage::add(const FoundReplica& found) {
  if (found.id == raft::ReplicaId()) {
    return {};
  }
  if (auto added = incoming_.add(store_, found.group, found.id, found.generation); !added) {
    return fail(shard::ApplyError{added.error().text});
  }
  return {};
}

void ShardStorage::add_meta(const membership::Shape& shape, FoundReplica& found) {
  meta_.expect(shape);
  if (found.id == raft::ReplicaId()) {
    return;
  }
  if (auto loaded = meta_.load(found.recovered.applied, found.generation); !loaded) {
    found = {.damage = std::move(loaded.error().text)};
    load(found.group, {}, kNoGeneration);
  } else if (const auto added = add(found); !added) {
    shards_.fail_with(found.group, added.error().text);
  } else {
    shards_.driver().add({found.group, found.id}, std::move(found.recovered));
  }
}

bool ShardStorage::load(raft::GroupId group, const raft::SnapshotMeta& applied,
                        std::uint32_t generation) {
  if (group == membership::kMetaGroup) {
    if (const auto loaded = meta_.load(applied, generation); !loaded) {
      shards_.fail_with(group, loaded.error().text);
    }
  } else if (const auto installed = shards_.replica(shard_of(group)).install(applied, generation);
             !installed) {
    shards_.fail_with(group, installed.error().text);
  }
  return shards_.failure().empty();
}

// --- renewal -------------------------------------------------------------------------------------

void ShardStorage::give_up(raft::GroupId group, storage::Batch& removal, Answers& answers) {
  shards_.driver().remove(group);
  incoming_.give_up(store_, group, removal);
  if (group != membership::kMetaGroup) {
    LocalShard& local = shards_.at(shard_of(group));
    shards_.driver().add({group, kNoReplica}, {});
    if (local.leadership) {
      local.client.serve(std::nullopt, answers);
    }
    local.step_down(answers);
    keep_copy(local, local.replica->applied());
  }
  load(group, {}, kNoGeneration);
  if (group != membership::kMetaGroup && planted(Mutant::kFrontsForget)) {
    shards_.at(shard_of(group)).kept->until = {};
    end_kept_copy(shards_.at(shard_of(group)), answers);
  }
}

void ShardStorage::begin(const replica::NewReplica& created) {
  FoundReplica found{.group = created.group, .id = created.replica, .generation = 0};
  found.recovered.applied.configuration = created.members;
  if (const auto added = add(found); !added) {
    shards_.fail_with(found.group, added.error().text);
  } else if (load(found.group, found.recovered.applied, found.generation)) {
    shards_.driver().remove(found.group);
    shards_.driver().add({found.group, found.id}, std::move(found.recovered));
  }
}

// --- the copies of the fronts --------------------------------------------------------------------

void ShardStorage::feed_fronts(LocalShard& local, Answers& answers) {
  if (local.kept) {
    end_kept_copy(local, answers);
    return;
  }
  const shard::Effects& effects = local.replica->effects();
  const std::uint16_t thread_count = shards_.identity().thread_count;
  if (local.leadership || !planted(Mutant::kRoutesOnlyAtLeader)) {
    tell_routes(local.id, effects, thread_count, answers);
  }
  if (local.leadership || !planted(Mutant::kRetainedOnlyAtLeader)) {
    tell_retained(local.id, effects, thread_count, answers);
  }
}

void ShardStorage::keep_copy(LocalShard& local, raft::LogIndex until) {
  if (local.kept) {
    return;
  }
  if (auto copy = front_copy_of(local.replica->shard())) {
    local.kept = {*std::move(copy), until};
  } else {
    shards_.fail_with(group_of(local.id), copy.error().text);
  }
}

void ShardStorage::end_kept_copy(LocalShard& local, Answers& answers) {
  if (local.replica->applied() < local.kept->until) {
    return;
  }
  const auto replaced =
      replace_front_copy(std::exchange(local.kept, std::nullopt)->copy, local.replica->shard(),
                         shards_.identity().thread_count, answers);
  if (!replaced) {
    shards_.fail_with(group_of(local.id), replaced.error().text);
  }
}

// --- saving --------------------------------------------------------------------------------------

void ShardStorage::save_meta() {
  if (auto write = shards_.failure().empty() ? meta_.save() : std::nullopt) {
    shards_.queue().save(*std::move(write));
  }
}

void ShardStorage::save_due() {
  save_meta();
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
  save_meta();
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
    if (group == membership::kMetaGroup) {
      meta_.saved();
    } else {
      shards_.replica(shard_of(group)).saved();
    }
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
      shards_.fail_with(answer.group, answer.fetched.error().text);
    }
  }
}

// --- snapshots -----------------------------------------------------------------------------------

std::optional<raft::InstallSnapshot> ShardStorage::open_snapshot(raft::GroupId group) {
  auto opened = peers_.raft_sender().open_snapshot(store_, group);
  if (!opened) {
    shards_.fail_with(group, opened.error().text);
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
    const raft::Log& log = shards_.driver().find(group)->log();
    if (log.applied() <= log.durable()) {
      incoming_.dismiss(group);
    }
  }
  return {};
}

void ShardStorage::install(raft::GroupId group, const raft::InstallSnapshot& snapshot,
                           Answers& answers) {
  LocalShard* local = group == membership::kMetaGroup ? nullptr : &shards_.at(shard_of(group));
  if (local != nullptr) {
    CHECK(!local->leadership);
    keep_copy(*local, snapshot.meta.last.index);
  }
  if (!load(group, snapshot.meta, replica::generation_of(snapshot))) {
    return;
  }
  incoming_.installed(group);
  if (local != nullptr) {
    end_kept_copy(*local, answers);
  }
}

}  // namespace godwit::shard_server
