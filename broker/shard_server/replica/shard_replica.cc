#include "broker/shard_server/replica/shard_replica.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/records/message_record.h"
#include "broker/routing/retained/retained_store.h"
#include "broker/shard_server/common/mutant.h"
#include "cluster/membership/state.h"

namespace godwit::shard_server {

namespace {

// After a crash, a node that is rolled back applies the entries that its saved state lacks.
constexpr Duration kVerdictUnwrittenMax = std::chrono::milliseconds(100);

// Limit on a shard's cache of stored messages. A node has 64 shards, and may have little memory.
constexpr std::size_t kCachedBytesMax = std::size_t{1} << 20U;

bool has_much_unwritten(shard::Shard& shard, const ServerLimits& limits) {
  const std::size_t queued_bytes = shard.sessions().queued().unwritten * sizeof(records::QueueRow);
  return shard.unwritten_bytes() + queued_bytes >= limits.unwritten_bytes_max ||
         shard.sessions().changed_count() >= limits.unwritten_sessions_max;
}

shard::ShardSetup setup_of(ShardId shard, const ServerIdentity& identity,
                           std::uint32_t generation) {
  return {.shard = shard,
          .generation = generation,
          .hash_key = identity.hash_key,
          .is_clustered = identity.is_clustered,
          .shard_count = identity.shard_count,
          .bodies = {.cache_bytes_max = kCachedBytesMax},
          .stub_bytes_min = routing::kStubbedBytesMin};
}

}  // namespace

ShardReplica::ShardReplica(ShardId shard, const ServerIdentity& identity,
                           const ServerLimits& limits, const storage::Reader& store,
                           const Start& start)
    : identity_(identity),
      limits_(limits),
      store_(store),
      state_(std::make_unique<State>(setup_of(shard, identity, start.generation), store)),
      applied_(start.applied),
      saved_(start.applied.last.index),
      clock_(identity.wall_at_start, identity.started),
      read_back_(start.last),
      front_routes_(identity.thread_count) {}

std::size_t ShardReplica::receivers_of(std::string_view record) const {
  BigEndianReader reader(as_bytes(record));
  const records::MessageRecord message = records::take_record(reader).value();
  return shard().sessions().match(message.tenant, message.topic, message.publisher).size();
}

// --- the log -------------------------------------------------------------------------------------

void ShardReplica::lead(raft::LogIndex last, Instant now) {
  follows_ = false;
  effects_.wants_deliveries = true;
  routes_ = last;  // A new leader does not know which routes the other nodes have.
  clock_.is_past(shard().time(), now);
}

void ShardReplica::hear_time(const ShardClock& other, Instant now) {
  clock_.begin_at(other.at(now), now);
  clock_.is_past(other.at(now), now);
}

void ShardReplica::hear_time(const records::Lease& lease, Instant asked, Instant now) {
  if (follows_ && lease.time != records::ShardTime()) {
    clock_.was_before(lease.time - lease.waited, asked);
    clock_.is_past(lease.time, now);
  }
}

Result<void, shard::ApplyError> ShardReplica::apply(const raft::Entry& entry,
                                                    const raft::Configuration& configuration,
                                                    Instant now) {
  effects_.clear();
  // All nodes of a spread cluster trace their replicas, and an event must be reported only once.
  effects_.traces = identity_.is_spread && follows_ ? nullptr : traces_;
  applied_ = {entry.position(), configuration};
  if (entry.kind == raft::EntryKind::kCommand) {
    auto applied = shard().apply(entry.index.value(), entry.bytes(), effects_);
    if (!applied) {
      return applied;
    }
    // Below this level the leader may be of a version whose leases have no time.
    if (follows_ && entry.index > read_back_ && !identity_.has(membership::Feature::kHistories)) {
      clock_.begin_at(shard().time(), now);
    }
    clock_.is_past(shard().time(), now);
  }
  if (follows_ && planted(Mutant::kLosesQuietTime)) {
    clock_ = ShardClock(shard().time(), now);
  }
  changed_ = changed_.value_or(now);
  const Duration quiet = limits_.unwritten_time_max;
  if (has_fragile_verdict()) {
    verdict_due_ = std::min(verdict_due_, now + kVerdictUnwrittenMax);
  }
  save_at_ =
      has_much_unwritten(shard(), limits_)
          ? now
          : std::min({now + quiet, *changed_ + limits_.busy_save_factor * quiet, verdict_due_});
  for (const shard::Event& event : effects_.events) {
    if (const auto* stored = std::get_if<shard::RetainedStored>(&event)) {
      BigEndianReader reader(as_bytes(stored->record));
      own_records_ =
          records::take_record(reader).value().tenant == kOwnTenant ? entry.index : own_records_;
    }
  }
  if (std::ranges::any_of(effects_.events, [](const shard::Event& event) {
        return std::holds_alternative<shard::RouteChanged>(event);
      })) {
    routes_ = entry.index;
    if (identity_.is_clustered) {
      front_routes_.told(entry.index);  // The fronts are told with this entry's effects.
    }
  }
  return {};
}

Result<void, shard::ApplyError> ShardReplica::install(const raft::SnapshotMeta& applied,
                                                      std::uint32_t generation) {
  auto state = std::make_unique<State>(setup_of(shard().id(), identity_, generation), store_);
  if (auto loaded = state->shard.load(); !loaded) {
    return loaded;
  }
  effects_.clear();  // The effects point into the old state.
  std::swap(state_, state);
  if (saving_) {
    replaced_ = std::move(state);
    saving_.reset();
  }
  applied_ = applied;
  saved_ = applied.last.index;
  routes_ = applied.last.index;
  changed_.reset();
  return {};
}

// --- saving the state ----------------------------------------------------------------------------

replica::StateWrite ShardReplica::save() {
  CHECK(!saving());
  saving_ = applied_.last.index;
  changed_.reset();
  verdict_due_ = kNever;
  raft::SnapshotMeta applied = applied_;
  if (planted(Mutant::kAppliesTwice) && applied.last.index > raft::LogIndex(1)) {
    applied.last.index = raft::previous(applied.last.index);
  }
  if (planted(Mutant::kStateOvertakesLog)) {
    applied.last.index = raft::next(applied.last.index);
  }
  return {group_of(shard().id()), state_->generation, applied,
          &state_->overlay.push(shard().flush())};
}

void ShardReplica::saved() {
  if (std::exchange(replaced_, nullptr)) {
    return;
  }
  state_->overlay.drop_oldest();
  saved_ = *std::exchange(saving_, std::nullopt);
}

}  // namespace godwit::shard_server
