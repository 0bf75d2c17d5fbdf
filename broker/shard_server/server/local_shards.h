// LocalShards is the table of this process's replicas, with the driver of their Raft groups. An
// edge node has none. What a node has of every shard, with or without a replica, is in `known()`.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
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
  LocalShard(std::unique_ptr<ShardReplica> its_replica, KnownShard& known)
      : id(known.id()), replica(std::move(its_replica)), client(known.client()) {}

  // Returns the leadership if it is ready to decide (Leadership::knows_all), or else null.
  [[nodiscard]] Leadership* ready_leadership() {
    return leadership && leadership->knows_all() ? &*leadership : nullptr;
  }
  // Ends the leadership, if there is one.
  void step_down(Answers& answers);
  // Returns when work is next due without new input (Leadership::next_deadline).
  [[nodiscard]] Instant next_deadline(bool is_held) const {
    return std::min(replica->next_save(), leadership ? leadership->next_deadline(is_held) : kNever);
  }

  const ShardId id;
  const std::unique_ptr<ShardReplica> replica;
  ShardClient& client;
  OutlineHistory history;
  std::optional<Leadership> leadership;
  std::optional<KeptCopy> kept;  // Set while a new replica is behind the one that it replaces.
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
  [[nodiscard]] Result<std::unique_ptr<ShardReplica>, shard::ApplyError> read(
      FoundReplica& found) const;
  // Shards are added in the order of their numbers.
  void add(std::unique_ptr<ShardReplica> replica, FoundReplica found);
  // Sets the id of a node that was admitted.
  void name(NodeId self) { identity_.node = self; }
  // Allows the formats of a feature level. The store must be marked with it already.
  void raise_level(std::uint32_t level) { identity_.level = std::max(identity_.level, level); }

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
    CHECK(shard.value() < all_.size());
    busy().wake(shard);
    return all_[shard.value()];
  }
  // Returns null without a replica of the shard. Use it for every number that another node has
  // sent.
  [[nodiscard]] LocalShard* find(ShardId shard) {
    return shard.value() < all_.size() ? &at(shard) : nullptr;
  }
  [[nodiscard]] ShardReplica& replica(ShardId shard) { return *at(shard).replica; }
  // Returns null if the shard is not led here.
  [[nodiscard]] Leadership* leadership(ShardId shard);
  [[nodiscard]] const raft::Raft& core(ShardId shard) const {
    CHECK(shard.value() < all_.size());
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
    return next < all_.size() ? ShardId(next) : ShardId();
  }
  // Visits the busy shards in a ring that begins at `first`.
  template <class Visit>
  void for_each_busy(Visit visit, ShardId first = {}) {
    if (!all_.empty()) {
      busy().for_each(first, [&](ShardId shard) { visit(all_[shard.value()]); });
    }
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
  // Visits the routes of the loaded subscriptions, which fronts must know before their first
  // publish. Later changes come as RouteTold answers.
  void for_each_route(const std::function<void(const RouteTold&)>& visit) const;
  // Visits the shared groups that have a session.
  void for_each_group(const std::function<void(TenantId, records::GroupId)>& visit) const;
  // Returns the wills of ended connections that are not published yet.
  [[nodiscard]] std::vector<WillToMatch> waiting_wills() const;
  // On a single node, returns whether every shard has attached this process and has taken the
  // messages that other shards had for it at the start. From then on, no client reads a retained
  // message while a newer one is on its way to replace it.
  [[nodiscard]] bool have_settled() const;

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
  std::deque<LocalShard> all_;
  std::vector<Holdings> holdings_;  // By shard.
  Namesakes namesakes_;
  std::string failure_;
};

}  // namespace godwit::shard_server
