// A ShardReplica is this process's copy of one shard: its state machine, its clock, and the changes
// of state that are not on disk yet. It works alike on a leader and on a follower; the state that
// only a leader needs is in leader/leadership.h.
//
//   committed entry ──► apply ──► effects
//                         └──► save, now and then
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "broker/records/peers/peer_batch.h"
#include "broker/shard/shard.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/replica/front_routes.h"
#include "broker/shard_server/replica/shard_clock.h"
#include "cluster/raft/raft.h"
#include "cluster/replica/disk/commit_cycle.h"
#include "storage/overlay.h"

namespace godwit::shard_server {

class ShardReplica {
 public:
  struct Start {
    raft::SnapshotMeta applied;  // The position of the stored state.
    raft::LogIndex last;         // The last index of the recovered log.
    std::uint32_t generation;
  };
  // The store must outlive the shard replica.
  ShardReplica(ShardId shard, const ServerIdentity& identity, const ServerLimits& limits,
               const storage::Reader& store, const Start& start);

  Result<void, shard::ApplyError> load() { return state_->shard.load(); }
  [[nodiscard]] shard::Shard& shard() const { return state_->shard; }
  // Returns the generation of the state's rows in the store (P-15).
  [[nodiscard]] std::uint32_t generation() const { return state_->generation; }
  [[nodiscard]] const storage::Overlay& unwritten() const { return state_->overlay; }
  // Returns how many sessions of this shard get a copy of the message.
  [[nodiscard]] std::size_t receivers_of(std::string_view record) const;

  // --- the log ---------------------------------------------------------------------------------

  // Makes this replica the source of the shard's time. `last` is the last index of the log.
  void lead(raft::LogIndex last, Instant now);
  // Makes this replica take the shard's time from entries and leases: another node leads, or may.
  void follow() {
    follows_ = true;
    effects_.wants_deliveries = false;
  }
  [[nodiscard]] const ShardClock& clock() const { return clock_; }
  // Takes the time of the outline that this new replica replaces.
  void hear_time(const ShardClock& other, Instant now);
  // Takes the time of a lease that was requested at `asked`.
  void hear_time(const records::Lease& lease, Instant asked, Instant now);
  Result<void, shard::ApplyError> apply(const raft::Entry& entry,
                                        const raft::Configuration& configuration, Instant now);
  // Returns the effects of the last applied entry.
  [[nodiscard]] const shard::Effects& effects() const { return effects_; }
  void set_traces(std::shared_ptr<const session::Traces> all) { traces_ = std::move(all); }
  // Returns the last entry that the state contains. The Raft core counts the entries of a snapshot
  // as applied earlier, before the snapshot's rows are loaded.
  [[nodiscard]] raft::LogIndex applied() const { return applied_.last.index; }
  [[nodiscard]] const raft::Configuration& configuration() const { return applied_.configuration; }
  // Replaces the state with the one that the store has under `generation`. After an error the old
  // state stays.
  Result<void, shard::ApplyError> install(const raft::SnapshotMeta& applied,
                                          std::uint32_t generation);

  // --- routes ----------------------------------------------------------------------------------

  // Returns the last entry that may have changed routes.
  [[nodiscard]] raft::LogIndex routes_changed_at() const { return routes_; }
  [[nodiscard]] raft::LogIndex own_records_changed_at() const { return own_records_; }
  [[nodiscard]] FrontRoutes& front_routes() { return front_routes_; }
  // Returns the entry up to which all fronts of this process know every route of this shard.
  [[nodiscard]] raft::LogIndex known_routes() const { return front_routes_.known(applied()); }

  // --- saving the state ------------------------------------------------------------------------

  // Returns true if the entry just applied has a verdict, and a node may still return with 0.1.0.
  // Each replica should then apply and save it soon.
  [[nodiscard]] bool has_fragile_verdict() const {
    return effects_.had_verdict && identity_.is_clustered &&
           identity_.level == membership::kFirstLevel;
  }
  // Returns kNever if nothing has changed, or if the previous write has not finished.
  [[nodiscard]] Instant next_save() const { return changed_ && !saving() ? save_at_ : kNever; }
  [[nodiscard]] bool is_save_due(Instant now) const { return now >= next_save(); }
  [[nodiscard]] replica::StateWrite save();
  void saved();
  [[nodiscard]] raft::LogIndex saved_index() const { return saved_; }
  // Returns true while a write of the state is on its way to the disk.
  [[nodiscard]] bool saving() const { return saving_.has_value() || replaced_; }

 private:
  // One generation of the state, with its unwritten changes. The object never moves.
  struct State {
    State(const shard::ShardSetup& setup, const storage::Reader& store)
        : generation(setup.generation), overlay(store), shard(setup, overlay) {}
    const std::uint32_t generation;
    storage::Overlay overlay;
    shard::Shard shard;
  };

  const ServerIdentity& identity_;
  const ServerLimits& limits_;
  const storage::Reader& store_;
  std::unique_ptr<State> state_;
  std::unique_ptr<State> replaced_;  // The former state, while the commit thread writes from it.
  raft::SnapshotMeta applied_;
  raft::LogIndex saved_;
  std::optional<raft::LogIndex> saving_;
  std::optional<Instant> changed_;  // When the oldest change that is not written was made.
  Instant save_at_;
  Instant verdict_due_ = kNever;  // A verdict that 0.1.0 might replay is to be saved by then.
  ShardClock clock_;
  const raft::LogIndex read_back_;  // Entries up to this index are older than this process.
  bool follows_ = false;
  FrontRoutes front_routes_;
  raft::LogIndex routes_;
  raft::LogIndex own_records_;  // See kOwnTenant.
  std::shared_ptr<const session::Traces> traces_;
  shard::Effects effects_;
};

}  // namespace godwit::shard_server
