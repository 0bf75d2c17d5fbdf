// LocalShards is the table of this process's replicas, with the driver of their Raft groups. An
// edge node has none, and in a spread cluster they come and go. What a node has of every shard,
// with or without a replica, is in `known()`.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/records/group_list.h"
#include "broker/shard_server/client/namesakes.h"
#include "broker/shard_server/common/probe.h"
#include "broker/shard_server/leader/leadership.h"
#include "broker/shard_server/members/stored_member.h"
#include "broker/shard_server/replica/front_feed.h"
#include "broker/shard_server/replica/known_shards.h"
#include "broker/shard_server/replica/outline_history.h"
#include "cluster/membership/state.h"
#include "cluster/replica/disk/commit_queue.h"
#include "cluster/replica/driver.h"

namespace godwit::shard_server {

struct ServerPorts {
  const storage::Store& store;  // Read only.
  Clock& clock;
  Random& random;
  raft::Probe& probe;
  MetricSheet& metrics;
};

// A shard of which this process has a replica, and which it may lead.
struct LocalShard {
  LocalShard(std::unique_ptr<ShardReplica> its_replica, KnownShard& its_known)
      : id(its_known.id()),
        replica(std::move(its_replica)),
        known(its_known),
        client(known.client()) {}

  // Returns the leadership if it is ready to decide (Leadership::knows_all), or else null.
  [[nodiscard]] Leadership* ready_leadership() {
    return leadership && leadership->knows_all() ? &*leadership : nullptr;
  }
  // Ends the leadership, if there is one.
  void step_down(Answers& answers);
  // Returns whether a former storage node is still attached to the shard. Its clients wait for the
  // end of its lease then, wherever they connect (P-9).
  [[nodiscard]] bool has_former_owner(const membership::State& state) const;
  // Returns when work is next due without new input (Leadership::next_deadline).
  [[nodiscard]] Instant next_deadline(bool is_held) const {
    return std::min(replica->next_save(), leadership ? leadership->next_deadline(is_held) : kNever);
  }

  const ShardId id;
  const std::unique_ptr<ShardReplica> replica;
  KnownShard& known;
  ShardClient& client;
  raft::Term led_term;  // The last term in which this process has led the shard.
  OutlineHistory history;
  raft::LogIndex
      outline_until;  // The fronts follow the outline while the replica lacks this entry.
  std::optional<Leadership> leadership;
  std::optional<KeptCopy>
      kept;  // Set while a new replica is behind the replica or outline before it.
};

// Returns "shard 7" or "the meta group".
[[nodiscard]] std::string name_of(raft::GroupId group);

// Returns whether the leader `core` replicates to `follower`, which has the entry `at_least` and
// nearly all later ones.
[[nodiscard]] bool keeps_up(const raft::Raft& core, raft::ReplicaId follower,
                            raft::LogIndex at_least = {});

class LocalShards {
 public:
  // The driver reports to these objects.
  struct Listeners {
    replica::Transport& transport;
    replica::StateMachine& state_machine;
    replica::Observer& observer;
  };
  LocalShards(const ServerPorts& ports, const ServerIdentity& identity, const ServerLimits& limits,
              const replica::DriverOptions& options, const Listeners& listeners);

  // Reads the stored state of a shard. This is slow, and several threads may each read a shard.
  // In a cluster, a state that cannot be read is given up: `found` then has no id, and says why.
  // All retained messages are read there too, and shown to `look`.
  [[nodiscard]] Result<std::unique_ptr<ShardReplica>, shard::ApplyError> read(
      FoundReplica& found,
      const shard::Shard::VisitRetained& look = [](records::ShardTime, ByteView) {}) const;
  // Shards are added in the order of their numbers.
  void add(std::unique_ptr<ShardReplica> replica, FoundReplica found);
  // Sets the id of a node that was admitted.
  void name(NodeId self) { identity_.node = self; }
  // Allows the formats of a feature level. The store must be marked with it already.
  void raise_level(std::uint32_t level) { identity_.level = std::max(identity_.level, level); }
  void spread() { identity_.is_spread = true; }
  // Hides a shard whose replica is given up, or shows it again for a new one.
  void set_held(ShardId shard, bool is_held);
  // Notes a finished write of a state, whose replica may be given up by now.
  void saved(ShardId shard);
  void set_traces(const std::shared_ptr<const session::Traces>& traces);

  [[nodiscard]] const ServerIdentity& identity() const { return identity_; }
  [[nodiscard]] const ServerLimits& limits() const { return limits_; }
  [[nodiscard]] const storage::Reader& rows() const { return store_; }
  [[nodiscard]] Instant now() const { return clock_.now(); }
  [[nodiscard]] replica::Driver& driver() { return driver_; }
  [[nodiscard]] const replica::Driver& driver() const { return driver_; }
  [[nodiscard]] replica::CommitQueue& queue() { return queue_; }

  // --- one shard -------------------------------------------------------------------------------

  // A shard is busy once it is handed out for a change, so no role can forget to wake it.
  [[nodiscard]] LocalShard& at(ShardId shard) {
    CHECK(holds(shard));
    busy().wake(shard);
    return *by_shard_[shard.value()];
  }
  // Returns null without a replica of the shard. Use it for every number that another node has
  // sent.
  [[nodiscard]] LocalShard* find(ShardId shard) { return holds(shard) ? &at(shard) : nullptr; }
  [[nodiscard]] bool holds(ShardId shard) const {
    return shard.value() < by_shard_.size() && by_shard_[shard.value()] != nullptr;
  }
  // Returns null unless the fronts follow the replica. Only then do leases and reads say how far
  // that replica is.
  [[nodiscard]] LocalShard* current(ShardId shard) {
    return holds(shard) && !known_.at(shard).follows_outline() ? &at(shard) : nullptr;
  }
  [[nodiscard]] ShardReplica& replica(ShardId shard) { return *at(shard).replica; }
  // Returns null if the shard is not led here.
  [[nodiscard]] Leadership* leadership(ShardId shard);
  // Returns null unless this node leads the shard. The shard does not become busy.
  [[nodiscard]] const LocalShard* led(ShardId shard) const {
    return holds(shard) && by_shard_[shard.value()]->leadership ? by_shard_[shard.value()]
                                                                : nullptr;
  }
  [[nodiscard]] const raft::Raft& core(ShardId shard) const {
    CHECK(holds(shard));
    return *driver_.find(group_of(shard));
  }
  // Returns the node that leads the shard, or nothing if that is this node or is unknown.
  [[nodiscard]] std::optional<NodeId> leader_of(ShardId shard) const;

  // --- all shards ------------------------------------------------------------------------------

  [[nodiscard]] KnownShards& known() { return known_; }
  [[nodiscard]] const KnownShards& known() const { return known_; }
  // Returns the number of shards in the cluster. The functions below visit only replicas.
  [[nodiscard]] std::size_t size() const { return known_.size(); }
  // Returns the next shard in a ring of all shards.
  [[nodiscard]] ShardId after(ShardId shard) const {
    const auto next = static_cast<std::uint16_t>(shard.value() + 1U);
    return next < size() ? ShardId(next) : ShardId();
  }
  // Visits the busy shards in a ring that begins at `first`.
  template <class Visit>
  void for_each_busy(Visit visit, ShardId first = {}) {
    if (all_.empty()) {
      return;
    }
    busy().for_each(first, [&](ShardId shard) {
      if (LocalShard* local = by_shard_[shard.value()]) {
        visit(*local);
      }
    });
  }
  [[nodiscard]] BusyShards& busy() { return known_.busy(); }
  [[nodiscard]] auto begin() {
    busy().wake_due(kNever);
    return all_.begin();
  }
  [[nodiscard]] auto end() { return all_.end(); }
  [[nodiscard]] auto begin() const { return all_.begin(); }
  [[nodiscard]] auto end() const { return all_.end(); }
  // Counts the busy shards anew, and returns the sum of all.
  [[nodiscard]] Holdings holdings();
  // Reports the users who are gone and the new hashes, before anybody logs in with one.
  void change_users(const Namesakes::Hashes& left, const Namesakes::Hashes& came);
  [[nodiscard]] const Namesakes& namesakes() const { return namesakes_; }

  // Records that a replica, or the whole node, cannot continue. Only the first failure is kept.
  void fail_with(std::optional<raft::GroupId> group, const std::string& text);
  // Returns a text for the operator if a replica cannot continue. The process must then exit.
  [[nodiscard]] const std::string& failure() const { return failure_; }

 private:
  ServerIdentity identity_;
  const ServerLimits limits_;
  const storage::Store& store_;
  Clock& clock_;
  replica::CommitQueue queue_;
  replica::Driver driver_;
  KnownShards known_;
  std::list<LocalShard> all_;  // In the order of their numbers.
  // These have empty states. They stay, because the commit thread may still read a former state.
  std::list<LocalShard> hidden_;
  std::vector<LocalShard*> by_shard_;  // Null for a hidden one.
  std::vector<Holdings> holdings_;     // By shard.
  Namesakes namesakes_;
  std::string failure_;
};

// --- the start and the stop of a node ------------------------------------------------------------

// Visits the routes of the loaded subscriptions, which fronts must know before their first
// publish. Later changes come as RouteTold answers.
void for_each_route(const LocalShards& shards, const std::function<void(const RouteTold&)>& visit);
// Visits the shared groups that have a session.
void for_each_group(const LocalShards& shards,
                    const std::function<void(TenantId, records::GroupId)>& visit);
// Returns the wills of ended connections that are not published yet.
[[nodiscard]] std::vector<WillToMatch> waiting_wills(const LocalShards& shards);
// On a single node, returns whether every shard has attached this process and has taken the
// messages that other shards had for it at the start. From then on, no client reads a retained
// message while a newer one is on its way to replace it.
[[nodiscard]] bool have_settled(const LocalShards& shards);

}  // namespace godwit::shard_server
