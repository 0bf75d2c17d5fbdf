#include "broker/shard_server/server/storage/shard_storage.h"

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
  finished.rows = work.rows.size();
  return finished;
}

ShardStorage::ShardStorage(const ServerPorts& ports, LocalShards& shards, PeerNodes& peers,
                           Probe& probe)
    : store_(ports.store),
      shards_(shards),
      peers_(peers),
      sources_(shards),
      incoming_(shards.queue(), probe),
      meta_(ports.store),
      payloads_({shards.identity(), shards.limits(), ports.store, shards.queue(), shards.driver(),
                 peers, ports.metrics}) {}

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
  } else {
    follow_payloads(shards_.replica(shard_of(group)));
  }
  return shards_.failure().empty();
}

// --- renewal -------------------------------------------------------------------------------------

void ShardStorage::spread(Answers& answers) {
  if (shards_.identity().is_spread) {
    return;
  }
  shards_.spread();
  for (const KnownShard& known : shards_.known()) {
    hide_if_missing(known.id(), answers);
  }
}

void ShardStorage::hide_if_missing(ShardId shard, Answers& answers) {
  const replica::Group* group = shards_.driver().find_group(group_of(shard));
  if (shards_.identity().is_spread && group != nullptr && group->replica == kNoReplica) {
    sources_.use_outline(shards_.at(shard), answers);
    shards_.driver().remove(group_of(shard));
    shards_.set_held(shard, false);
  }
}

void ShardStorage::give_up(raft::GroupId group, storage::Batch& removal, Answers& answers) {
  shards_.driver().remove(group);
  incoming_.give_up(store_, group, removal);
  if (group == membership::kMetaGroup) {
    load(group, {}, kNoGeneration);
    return;
  }
  LocalShard* local = shards_.find(shard_of(group));
  if (local == nullptr) {
    return;
  }
  shards_.driver().add({group, kNoReplica}, {});
  if (local->leadership) {
    local->client.serve(std::nullopt, answers);
  }
  local->step_down(answers);
  if (shards_.identity().is_spread) {
    sources_.use_outline(*local, answers);
  }
  sources_.keep_copy(*local, local->replica->applied());
  payloads_.forget(*local->replica, true);
  load(group, {}, kNoGeneration);
  if (planted(Mutant::kFrontsForget) && local->kept) {
    local->kept->until = {};
    sources_.end_kept_copy(*local, answers);
  }
  hide_if_missing(local->id, answers);
}

void ShardStorage::begin(const replica::NewReplica& created) {
  FoundReplica found{.group = created.group, .id = created.replica, .generation = 0};
  found.recovered.applied.configuration = created.members;
  if (created.group != membership::kMetaGroup) {
    shards_.set_held(shard_of(created.group), true);
  }
  if (const auto added = add(found); !added) {
    shards_.fail_with(found.group, added.error().text);
  } else if (load(found.group, found.recovered.applied, found.generation)) {
    shards_.driver().remove(found.group);
    shards_.driver().add({found.group, found.id}, std::move(found.recovered));
  }
}

// --- saving --------------------------------------------------------------------------------------

void ShardStorage::save_meta() {
  if (auto write = shards_.failure().empty() ? meta_.save() : std::nullopt) {
    shards_.queue().save(*std::move(write));
  }
}

void ShardStorage::save(ShardReplica& replica) {
  shards_.queue().save(replica.save());
  follow_payloads(replica);  // A save drops retained messages that have expired.
}

std::vector<ShardId> ShardStorage::due_saves(std::size_t count) {
  const Instant now = shards_.now();
  std::vector<ShardId> due;
  const auto add_if_due = [&](const LocalShard& local) {
    if (due.size() < count && local.replica->is_save_due(now) && shards_.failure().empty()) {
      due.push_back(local.id);
      saved_last_ = local.id;
    }
  };
  shards_.for_each_busy(add_if_due, shards_.after(saved_last_));
  return due;
}

void ShardStorage::save_due() {
  for (const ShardId shard : due_saves(1)) {
    save(shards_.replica(shard));
  }
}

void ShardStorage::save_all() {
  save_meta();
  for (const LocalShard& local : shards_) {
    // Changes made while the last save is in progress are recovered from the log.
    if (shards_.failure().empty() && !local.replica->saving() &&
        local.replica->saved_index() != shards_.core(local.id).log().applied()) {
      save(*local.replica);
    }
  }
}

void ShardStorage::finish(const Finished& finished) {
  for (const raft::GroupId group : finished.states) {
    if (group == membership::kMetaGroup) {
      meta_.saved();
    } else {
      shards_.saved(shard_of(group));
    }
  }
  if (finished.rows > 0) {
    payloads_.store().written(finished.rows);
  }
  std::vector<ChunkTaken> written;
  incoming_.written(finished.staged, written);
  std::ranges::copy_if(
      written, std::back_inserter(peers_.output().taken),
      [&](const ChunkTaken& taken) { return !payloads_.holds(taken, shards_.now()); });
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
  payloads_.staged(chunk);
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

void ShardStorage::release(const ChunkTaken& taken, bool is_whole) {
  if (!is_whole) {
    incoming_.unreachable(taken.from);  // The next chunk is refused, and the leader begins anew.
  }
  peers_.output().taken.push_back(taken);
}

void ShardStorage::install(raft::GroupId group, const raft::InstallSnapshot& snapshot,
                           Answers& answers) {
  LocalShard* local = group == membership::kMetaGroup ? nullptr : &shards_.at(shard_of(group));
  if (local != nullptr) {
    CHECK(!local->leadership);
    sources_.keep_copy(*local, snapshot.meta.last.index);
    payloads_.forget(*local->replica, false);
  }
  if (!load(group, snapshot.meta, replica::generation_of(snapshot))) {
    return;
  }
  incoming_.installed(group);
  if (local != nullptr) {
    sources_.end_kept_copy(*local, answers);
  }
}

// --- large payloads ------------------------------------------------------------------------------

void ShardStorage::follow_payloads(const ShardReplica& replica) {
  if (!payloads_.follow(replica)) {
    shards_.fail_with(group_of(replica.shard().id()), "the payload of a large message is missing");
  }
}

// Lanes and requests hold their messages only for a moment, so they are searched and not counted.
void ShardStorage::sweep_payloads(Instant now) {
  PayloadStore& store = payloads_.store();
  if (store.empty() || !shards_.failure().empty()) {
    next_sweep_ = kNever;
    return;
  }
  if (now < next_sweep_ && next_sweep_ != kNever) {
    return;
  }
  next_sweep_ = now + shards_.limits().payload_sweep_interval;
  PayloadRefs waiting;
  bool is_snapshot_arriving = false;
  for (const LocalShard& local : std::as_const(shards_)) {
    payloads_.trim_log(*local.replica);
    is_snapshot_arriving = is_snapshot_arriving || incoming_.is_arriving(group_of(local.id));
    local.history.add_refs(waiting);
    if (local.leadership) {
      local.leadership->proposals().add_refs(waiting);
      local.leadership->feeds().add_refs(waiting);
    }
  }
  for (const KnownShard& known : std::as_const(shards_).known()) {
    known.client().add_refs(waiting);
  }
  if (!is_snapshot_arriving) {
    payloads_.end_snapshots();
  }
  std::ranges::for_each(waiting, [&](const PayloadRef& ref) { store.touch(ref); });
  store.sweep();
}

}  // namespace godwit::shard_server
