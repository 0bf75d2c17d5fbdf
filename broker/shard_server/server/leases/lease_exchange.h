// The LeaseExchange requests the leases of this process and grants those of other processes. Leases
// limit how long a process may own sessions and rely on routes without hearing from their leaders,
// and how long a leader waits for a silent node (P-1, P-7; common/leases.h).
//
// Owned by the shard server, used on its thread. A node that is alone does not use it. Pure.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "broker/shard_server/common/leases.h"
#include "broker/shard_server/peers/peer_nodes.h"
#include "broker/shard_server/server/answer_router.h"
#include "broker/shard_server/server/leases/lane_guard.h"

namespace godwit::shard_server {

class LeaseExchange {
 public:
  LeaseExchange(LocalShards& shards, PeerNodes& peers, AnswerRouter& router, Probe& probe)
      : shards_(shards),
        peers_(peers),
        router_(router),
        probe_(probe),
        held_(shards.limits().lease) {}

  [[nodiscard]] LaneGuard& lane_guard() { return lane_guard_; }
  // Grants the requested leases, acts on expired ones, and tells the fronts. Call it in each turn.
  void keep(Instant now);
  void tell_fronts();
  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] Leases& held() { return held_; }
  [[nodiscard]] const Leases& held() const { return held_; }
  // Returns whether clients of this node can have sessions in every shard that is not down.
  [[nodiscard]] bool is_ready() const { return is_ready_; }
  [[nodiscard]] bool is_fresh(ShardId shard, Instant now) const {
    return held_.is_fresh(shard, now);
  }
  // Returns whether the replica here has all that its leader had applied some seconds ago.
  [[nodiscard]] bool has_caught_up(ShardId shard, Instant now) const {
    return held_.knows_routes(shard, now);
  }
  // Returns a time until which the replica here has applied all that was acknowledged.
  [[nodiscard]] Instant has_all_until(ShardId shard) const { return held_.has_all_until(shard); }

  // --- other nodes -----------------------------------------------------------------------------

  // Adds a lease request to the peer batch for each node to which one is due.
  void ask(Instant now);
  // Makes a request to each node due at once.
  void ask_again();
  // Drops the requests to and from a node, because a new peer session has opened.
  void meet(NodeId node);
  // Drops the requests to and from a former member.
  void forget(NodeId node);
  // Asks at once if this process has missed a renewal, because the shard had no leader.
  void has_new_leader(ShardId shard);
  // Tells the storage nodes that this edge node has no clients any more, so that they end its
  // attachments at once. Returns true when all that it reaches have heard that.
  [[nodiscard]] bool say_farewell();
  [[nodiscard]] bool has_left() const { return has_left_; }
  void hear_farewell(NodeId from);
  void hear_request(NodeId from, const records::PeerBatch& peer_batch);
  void hear(NodeId from, const records::Lease& lease);
  void hear(const records::AttachReply& reply) {
    held_.attached(reply.shard, reply.attachment, shards_.now());
  }

  // --- routes ----------------------------------------------------------------------------------

  // Notes that the replica has applied an entry or a snapshot, whose routes the fronts were sent.
  // With the router of a worker it changes only the shard, and leaves `follow` to the exchange.
  void applied(LocalShard& local, AnswerRouter& router, Instant now);
  void follow(const LeaseProgress& progress, Instant now);
  // Takes a front's acknowledgement of a shard's routes.
  void heard(ShardId shard, const records::RoutesTold& routes);
  // Tells followers at once of this turn's commits that change routes, because a SUBACK waits until
  // every node knows the new route. So it does for verdicts at level 1 (ADR 0076).
  void hurry_commits();

 private:
  enum class Reply : std::uint8_t {
    kNone,
    kUnattached,  // The process is not attached. The shard replies again once it is.
    kFinal,
  };
  // A lease request of another process. It is open until every shard that is led here has replied.
  struct LeaseRequest {
    std::uint64_t number = 0;
    Instant received;
    std::vector<Reply> replies;  // By shard.
    std::size_t open = 0;        // So many replies are not kFinal.
    bool is_on_time = false;     // It has followed the last one as usual, and its lease is long.
  };

  void grant(NodeId node, LeaseRequest& request, Instant now);
  // Writes the reply of one shard that is led here.
  void renew(LocalShard& local, NodeId node, const LeaseRequest& request, Instant now);
  // Returns whether `node` is likely to use a lease on the routes of a shard that is led here.
  [[nodiscard]] bool follows_closely(ShardId shard, NodeId node) const;
  void look(KnownShard& known, Instant now);
  void look_at_readiness(Instant now);
  // Renews this process's lease for a shard led here, from the time of a quorum's last
  // confirmation.
  void confirm(ShardId shard, std::optional<records::Attachment> attachment, Instant now);
  // Call it after each renewal.
  void end_down_if_leased(ShardId shard);
  // Makes the shard refuse the batches on their way to it, whose publishes are given up (P-27).
  void recall_batches(ShardId shard);

  LocalShards& shards_;
  PeerNodes& peers_;
  AnswerRouter& router_;
  Probe& probe_;
  Leases held_;
  LaneGuard lane_guard_{shards_, held_, router_};
  LeaseLengths lengths_;
  std::deque<NodeId> former_;  // The latest former members, which `lengths_` still has.
  std::map<NodeId, std::deque<LeaseRequest>> requests_;  // Each node's latest requests.
  Instant next_look_ = Instant::min();                   // Next check for expired leases.
  std::vector<Instant> last_led_;  // By shard: the last check at which it had a leader.
  bool has_left_ = false;
  Instant last_outage_ = Instant::min();  // A shard was down then.
  std::set<NodeId> farewells_;            // The nodes that have sent one.
  bool is_ready_ = false;                 // Result of the last check.
  std::vector<ShardId> to_hurry_;         // Shards led here that have such commits in this turn.
};

}  // namespace godwit::shard_server
