// Leases limit how long a shard server may own sessions and rely on routes without hearing from
// their leaders, and how long a leader waits for a silent node (P-1, P-7).
#include <algorithm>
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {
namespace {

// Leases are checked for expiry at this interval. That is enough, because they last for seconds.
constexpr Duration kLookInterval = std::chrono::milliseconds(100);

}  // namespace

void ShardServer::keep_leases(Instant now) {
  answer_lease_requests(now);
  const bool looks = now >= next_look_;
  Answers done;
  for (auto& [shard, replica] : replicas_) {
    replica->answer_subscribed(now, done);
    if (!looks) {
      continue;
    }
    if (replica->knows_all()) {
      confirm(shard);
      replica->dismiss_lost_owners(now);
    } else if (!replica->leads() && !leases_.may_own(shard, now)) {
      shard_clients_.at(shard).attach_again_if_late(now, answers_);
    }
  }
  hand_on(done);
  if (looks) {
    next_look_ = now + kLookInterval;
    // After a start, this node is not ready until it has caught up with the other nodes once. Only
    // then may another node be stopped.
    has_caught_up_ = has_caught_up_ || std::ranges::all_of(replicas_, [&](const auto& one) {
                       return leases_.knows_routes(one.first, now);
                     });
    is_ready_ =
        has_caught_up_ && std::ranges::all_of(replicas_, [&](const auto& one) {
          return leases_.may_own(one.first, now) && (one.second->leads() || leader_of(one.first));
        });
    for (const NodeId node : peer_sessions_.partners()) {
      gossip_.see(node, peer_sessions_.is_open(node), now);
    }
    gossip_.say(status());
    hand_over_leaders(now);
  }
  tell_leases();
}

void ShardServer::confirm(ShardId shard) {
  if (const auto confirmed = core(shard).quorum_confirmed_at()) {
    leases_.leads(shard, *confirmed);
  }
}

void ShardServer::tell_leases() {
  for (const records::LeaseState& lease : leases_.take_news()) {
    answers_.tell_every(identity_.thread_count, lease);
  }
}

// --- lease requests of other nodes ---------------------------------------------------------------

void ShardServer::answer_lease_requests(Instant now) {
  for (auto& [node, requests] : lease_requests_) {
    for (LeaseRequest& request : requests) {
      if (request.answered.size() < replicas_.size() && peer_sessions_.is_open(node)) {
        answer_lease_request(node, request, now);
      }
    }
  }
}

void ShardServer::answer_lease_request(NodeId node, LeaseRequest& request, Instant now) {
  for (auto& [shard, replica] : replicas_) {
    if (!replica->leads()) {
      request.answered.insert(shard);  // Another node replies, or the next request gets the lease.
      continue;
    }
    const auto confirmed = core(shard).quorum_confirmed_at();
    const bool is_leader =
        (confirmed && *confirmed >= request.received) || planted(Mutant::kLeaseWithoutQuorum);
    if (!is_leader || !replica->knows_all() || !request.answered.insert(shard).second) {
      continue;
    }
    const bool routes = !replica->waits_for(node, now);
    replica->granted_leases().allow(node, now, routes);
    peer_sessions_.to(node).leases.push_back({shard, request.number,
                                              routes ? replica->applied().value() : 0,
                                              replica->attached_processes().attachment_of(node)});
  }
}

// --- routes --------------------------------------------------------------------------------------

void ShardServer::hurry_routes() {
  for (const ShardId shard : std::exchange(with_new_routes_, {})) {
    driver_.tell_commit(group_of(shard));
  }
}

void ShardServer::know_routes(ShardId shard, ShardReplica& replica, raft::LogIndex index) {
  if (replica.has_changed_routes()) {
    replica.front_routes().told(index);
    answers_.tell_every(identity_.thread_count, records::RoutesTold{{}, shard, index.value()});
    if (replica.leads()) {
      with_new_routes_.push_back(shard);
    }
  }
  if (replica.knows_all()) {
    confirm(shard);
  } else if (!replica.leads()) {
    leases_.knows(shard, index);
  }
  tell_leases();  // A front needs the lease, or it would close the clients that it accepts.
}

void ShardServer::heard(const records::RoutesTold& routes) {
  if (const auto* node = std::get_if<NodeId>(&routes.of)) {
    node_routes_.heard(*node, routes);
  } else {
    heard(std::get<ShardId>(routes.of), routes);
  }
}

void ShardServer::heard(ShardId shard, const records::RoutesTold& routes) {
  ShardReplica& of = replica(shard);
  const auto leader = leader_of(shard);
  // A leader on this node needs no message: it checks the known routes in each turn.
  if (of.front_routes().heard(routes) && leader) {
    peer_sessions_.to(*leader).routes_known.push_back({shard, of.known_routes().value()});
  }
}

// --- lease requests of this node -----------------------------------------------------------------

void ShardServer::ask_for_leases(NodeId node, records::PeerBatch& peer_batch, Instant now) {
  const std::uint64_t request = leases_.ask(node, now);
  if (request == 0) {
    return;  // The previous request may still be in this draft, and must stay.
  }
  peer_batch.lease_request = request;
  peer_batch.statuses = gossip_.told();
  for (const auto& [shard, shard_client] : shard_clients_) {
    if (shard_client.leader() == node) {
      peer_batch.routes_known.push_back({shard, replica(shard).known_routes().value()});
    }
  }
}

}  // namespace godwit::shard_server
