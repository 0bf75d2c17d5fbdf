// A KnownShard is what every node has of every shard: a client, and a source of its routes and
// retained messages. That source is a replica or an outline, and nothing here reaches sessions,
// queues or outboxes. Code that needs those asks for a LocalShard, which only a replica has.
//
// Owned by LocalShards, used on the shard server's thread. Pure.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "broker/shard_server/client/shard_client.h"
#include "broker/shard_server/common/busy_shards.h"
#include "broker/shard_server/replica/outline.h"
#include "broker/shard_server/replica/shard_replica.h"

namespace godwit::shard_server {

class KnownShard {
 public:
  // Without a replica the shard follows its outline. Its leader then counts the receivers of
  // batches.
  KnownShard(ShardId shard, ShardReplica* replica, const ServerIdentity& identity,
             const ServerLimits& limits)
      : id_(shard),
        identity_(identity),
        client_(shard, limits,
                Lane(identity.process,
                     [this](std::string_view record) {
                       return replica_ != nullptr ? replica_->receivers_of(record) : 0;
                     })),
        replica_(replica),
        outline_(shard, identity.thread_count) {}
  KnownShard(const KnownShard&) = delete;
  KnownShard& operator=(const KnownShard&) = delete;

  [[nodiscard]] ShardId id() const { return id_; }
  [[nodiscard]] ShardClient& client() { return client_; }
  [[nodiscard]] const ShardClient& client() const { return client_; }
  [[nodiscard]] bool follows_outline() const { return replica_ == nullptr; }
  // An outline that is not followed knows only the leader.
  [[nodiscard]] Outline& outline() { return outline_; }
  [[nodiscard]] const Outline& outline() const { return outline_; }
  // Changes the source; null means the outline. What the fronts have yet to confirm stays due.
  void follow(ShardReplica* replica) {
    FrontRoutes told = front_routes();
    replica_ = replica;
    followed_at_ = applied();
    front_routes() = std::move(told);
  }

  // Returns the last entry whose routes and retained messages the fronts were sent.
  [[nodiscard]] raft::LogIndex applied() const {
    return follows_outline() ? outline_.index() : replica_->applied();
  }
  // Returns an entry after which none up to `applied` has changed a route, user, rule or ban.
  [[nodiscard]] raft::LogIndex routes_changed_at() const {
    return follows_outline()
               ? outline_.routes_changed_at()
               : std::min(applied(), std::max({followed_at_, replica_->routes_changed_at(),
                                               replica_->own_records_changed_at()}));
  }
  [[nodiscard]] FrontRoutes& front_routes() {
    return follows_outline() ? outline_.front_routes() : replica_->front_routes();
  }
  // Has each front confirm the routes up to `applied`.
  void await_fronts(Answers& answers) {
    front_routes().told(applied());
    answers.tell_every(identity_.thread_count, records::RoutesTold{{}, id_, applied().value()});
  }
  [[nodiscard]] raft::LogIndex known_routes() { return front_routes().known(applied()); }
  [[nodiscard]] records::Epoch last_epoch() const {
    return follows_outline() ? outline_.last_epoch() : replica_->shard().last_epoch();
  }
  // Returns the witnesses that this node may count on as of `applied`.
  [[nodiscard]] std::vector<NodeId> witnesses() const {
    return follows_outline() ? outline_.witnesses()
                             : replica_->shard().lanes().witnesses_for(identity_.node);
  }
  // Without a replica the figures are those of the last lease.
  [[nodiscard]] records::DelayedUse delayed_use() const {
    return follows_outline() ? delayed_ : replica_->shard().wills().delayed_use();
  }
  // Takes the news in a lease. `asked` is the time of its request, if that is still known.
  void hear(const records::Lease& lease, std::optional<Instant> asked, Instant now) {
    delayed_ = lease.delayed;
    if (asked && !follows_outline()) {
      replica_->hear_time(lease, *asked, now);
    }
  }

 private:
  const ShardId id_;
  const ServerIdentity& identity_;
  ShardClient client_;
  ShardReplica* replica_;
  Outline outline_;
  raft::LogIndex followed_at_ = applied();
  records::DelayedUse delayed_;
};

// The table of all shards. A shard is busy once it is handed out for a change.
class KnownShards {
 public:
  // Adds the shard with the next number. All arguments outlive the table.
  KnownShard& add(ShardReplica* replica, const ServerIdentity& identity,
                  const ServerLimits& limits) {
    busy_.add();
    return all_.emplace_back(ShardId(static_cast<std::uint16_t>(all_.size())), replica, identity,
                             limits);
  }

  [[nodiscard]] std::size_t size() const { return all_.size(); }
  [[nodiscard]] KnownShard& at(ShardId shard) {
    KnownShard& known = all_.at(shard.value());
    busy_.wake(shard);
    return known;
  }
  [[nodiscard]] const KnownShard& at(ShardId shard) const { return all_.at(shard.value()); }
  // Returns null if there is no such shard. Use it for every number that another node has sent.
  [[nodiscard]] KnownShard* find(ShardId shard) {
    return shard.value() < all_.size() ? &at(shard) : nullptr;
  }

  template <class Visit>
  void for_each_busy(Visit visit) {
    busy_.for_each({}, [&](ShardId shard) { visit(all_[shard.value()]); });
  }
  [[nodiscard]] BusyShards& busy() { return busy_; }
  [[nodiscard]] auto begin() {
    busy_.wake_due(kNever);
    return all_.begin();
  }
  [[nodiscard]] auto end() { return all_.end(); }
  [[nodiscard]] auto begin() const { return all_.begin(); }
  [[nodiscard]] auto end() const { return all_.end(); }

 private:
  std::deque<KnownShard> all_;
  BusyShards busy_;
};

}  // namespace godwit::shard_server
