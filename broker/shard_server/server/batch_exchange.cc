#include "broker/shard_server/server/batch_exchange.h"

#include <utility>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

using records::PeerBatch;

namespace {

// A smaller delay is jitter. To overtake, a client needs a commit, its answer and a further hop.
constexpr std::chrono::milliseconds kOvertakingTimeMin(100);
// The age of a peer batch is measured against the fastest one, so it may be too low.
constexpr std::chrono::seconds kAgeMargin(1);

// Adds the peer batch's delay to the age of its messages. They may arrive after newer messages that
// their receiver got at another node.
void grow_older(PeerBatch& peer_batch, std::chrono::milliseconds age) {
  for (Answers::One& one : peer_batch.answers) {
    if (auto* message = std::get_if<records::ForNode>(&one.answer)) {
      message->age += age;
    }
  }
  for (records::Relayed& message : peer_batch.relayed) {
    message.age += age;
  }
}

// Returns the shard whose leader alone may send this answer, or nothing if any node may send it.
std::optional<ShardId> said_by_leader_of(const Answer& answer) {
  if (const auto* told = std::get_if<Told>(&answer)) {
    return told->shard;
  }
  if (const auto* delivered = std::get_if<records::Delivered>(&answer)) {
    return delivered->shard;
  }
  if (const auto* done = std::get_if<Done>(&answer)) {
    return shard_of(done->token);
  }
  const auto* refused = std::get_if<Refused>(&answer);
  return refused != nullptr ? std::optional(shard_of(refused->token)) : std::nullopt;
}

}  // namespace

// --- out -----------------------------------------------------------------------------------------

void BatchExchange::ask_own_leaders() {
  const NodeId self = needs_.shards.identity().node;
  needs_.shards.for_each_busy([&](LocalShard& local) {
    if (local.client.leader() != self) {
      return;
    }
    for (const records::Unregistered& client : local.client.take_left()) {
      if (local.leadership) {
        local.leadership->registrar().leave(client);
      }
    }
    if (!local.client.has_requests()) {
      return;
    }
    std::vector<Request> requests;
    const Instant now = needs_.shards.now();
    local.client.write_requests(requests, now, needs_.leases.is_fresh(local.id, now),
                                needs_.router.to_fronts());
    for (Request& request : requests) {
      needs_.proposer.ask(local, std::move(request), self);
    }
  });
}

void BatchExchange::write(Instant now) {
  PeerSessions& sessions = needs_.peers.sessions();
  needs_.peers.routes().follow_links(needs_.router.to_fronts());
  needs_.peers.routes().answer_barriers(needs_.router.to_fronts());
  needs_.leases.ask(now);
  needs_.outlines.write(now);
  needs_.shards.known().for_each_busy([&](KnownShard& known) {
    // A node has no peer session with itself.
    if (const auto leader = known.client().leader(); leader && known.client().has_news() &&
                                                     sessions.is_open(*leader) &&
                                                     !needs_.leases.has_left()) {
      known.client().write(sessions.to(*leader), now, needs_.leases.is_fresh(known.id(), now),
                           needs_.router.to_fronts());
    }
  });
  sessions.take(now, needs_.peers.output().peer_batches);
}

// --- in ------------------------------------------------------------------------------------------

void BatchExchange::receive(NodeId from, PeerBatch peer_batch) {
  const auto heard = needs_.peers.sessions().hear(from, peer_batch, needs_.shards.now());
  if (heard.opens) {
    meet(from);
  }
  if (!heard.in_order) {
    return;
  }
  if (heard.age > std::chrono::milliseconds(0)) {
    grow_older(peer_batch, heard.age);
  }
  if (heard.age >= kOvertakingTimeMin) {
    drop_given_up(from, peer_batch, heard.age);
  }
  read(from, peer_batch);
}

// P-22: a shard stops waiting for a node whose lease is stale. So the client of a will, or of a
// message at QoS 2, may have published again while that was on its way here. A fresh lease
// rules that out for a former leader's message only if it has run since before that was sent.
void BatchExchange::drop_given_up(NodeId from, PeerBatch& peer_batch, Duration age) {
  const Instant now = needs_.shards.now();
  const Leases& leases = needs_.leases.held();
  for (Answers::One& one : peer_batch.answers) {
    auto* message = std::get_if<records::ForNode>(&one.answer);
    if (message == nullptr || message->sequence == records::LaneSequence()) {
      continue;
    }
    const KnownShard* known = needs_.shards.known().find(message->shard);
    if (known != nullptr && (!leases.is_fresh(known->id(), now) ||
                             (!known->client().believes(from) &&
                              leases.running_since(known->id()) > now - age - kAgeMargin))) {
      needs_.router.drop_late(*message);
    }
  }
}

void BatchExchange::read(NodeId from, PeerBatch& peer_batch) {
  read_as_node(from, peer_batch);
  needs_.outlines.hear(from, peer_batch);
  needs_.witnesses.hear(from, peer_batch);
  read_as_owner(from, peer_batch);
  read_as_leader(from, peer_batch);
  needs_.groups.hear(from, peer_batch);
}

void BatchExchange::meet(NodeId node) {
  needs_.peers.look(needs_.shards.now());
  needs_.lanes.forget_gaps();
  needs_.leases.meet(node);
  needs_.outlines.meet(node);
  needs_.witnesses.meet(node);
  needs_.peers.routes().meet(node);
  for (LocalShard& local : needs_.shards) {
    if (local.leadership) {
      local.leadership->processes().leave(node);  // The node will ask to attach again.
    }
  }
  for (KnownShard& known : needs_.shards.known()) {
    if (known.client().leader() == node) {
      known.client().attach_again(needs_.router.to_fronts());
      needs_.lanes.resend_to(known.id());
    }
  }
}

// Reads the parts that concern no single shard.
void BatchExchange::read_as_node(NodeId from, PeerBatch& peer_batch) {
  if (peer_batch.lease_request > 0) {
    needs_.leases.hear_request(from, peer_batch);
  }
  if (peer_batch.is_farewell) {
    needs_.leases.hear_farewell(from);
  }
  if (peer_batch.node_routes.version > 0) {
    needs_.peers.routes().hear(from, peer_batch.node_routes, needs_.router.to_fronts());
  }
  needs_.peers.routes().known(from, peer_batch.knows_version);
  needs_.drains.hear(from, peer_batch);
  needs_.peers.hear(peer_batch.statuses, needs_.shards.now());
  for (records::Relayed& relayed : peer_batch.relayed) {
    if (auto message = needs_.peers.hear(from, std::move(relayed))) {
      needs_.router.receive(*std::move(message));
    }
  }
}

// Reads what the leaders of shards send to this process as an owner of their sessions.
void BatchExchange::read_as_owner(NodeId from, PeerBatch& peer_batch) {
  for (const records::Lease& lease : peer_batch.leases) {
    needs_.leases.hear(from, lease);
  }
  for (const records::AttachReply& reply : peer_batch.attach_replies) {
    if (KnownShard* known = needs_.shards.known().find(reply.shard);
        known != nullptr && known->client().leader() == from) {
      needs_.leases.hear(reply);
      known->client().take_attach_reply(reply, needs_.router.to_fronts());
    }
  }
  for (const records::LaneStatus& status : peer_batch.lanes) {
    needs_.lanes.hear(status);
  }
  for (const records::ReadIndex& index : peer_batch.read_indexes) {
    needs_.barriers.answered(index);
  }
  for (Answers::One& one : peer_batch.answers) {
    const auto shard = said_by_leader_of(one.answer);
    const KnownShard* known = shard ? needs_.shards.known().find(*shard) : nullptr;
    // Ignore a former leader: the new leader gets all requests again, and packet ids may be reused.
    const bool is_late = known != nullptr && !known->client().believes(from) &&
                         !planted(Mutant::kHearsFormerLeaders);
    if (one.to.value() < needs_.shards.identity().thread_count && !is_late) {
      needs_.router.receive(std::move(one));
    }
  }
}

void BatchExchange::propose(NodeId from, records::LaneBatch& batch) {
  const bool is_of_a_shard = records::is_shard_lane(batch.batch.lane);
  Leadership* leadership =
      is_of_a_shard ? needs_.shards.leadership(batch.to) : listening_to(from, batch.to);
  if (leadership == nullptr) {
    return;
  }
  if (!is_of_a_shard && leadership->feeds().has(from)) {
    leadership->propose_uncounted(std::move(batch.batch));
  } else {
    leadership->propose(std::move(batch.batch));
  }
  if (batch.is_on_beat) {
    leadership->proposals().note_beat();
    needs_.proposer.gathering().hear(from, needs_.shards.now());
  }
}

// Reads what owners and other shards send to the shards that are led here.
void BatchExchange::read_as_leader(NodeId from, PeerBatch& peer_batch) {
  for (const records::RoutesKnown& known : peer_batch.routes_known) {
    if (Leadership* leadership = needs_.shards.leadership(known.shard)) {
      leadership->granted_leases().confirm(from, raft::LogIndex(known.index));
    }
  }
  for (records::AttachRequest& request : peer_batch.attach_requests) {
    if (Leadership* leadership = needs_.shards.leadership(request.shard)) {
      leadership->processes().add(from, peer_batch.from, std::move(request.clients));
      if (leadership->knows_all()) {
        // The process's registered clients must be known before its later requests are read.
        needs_.performer.reply_to_attached(needs_.shards.at(request.shard));
      }
    }
  }
  for (const records::Unregistered& client : peer_batch.unregistered) {
    if (Leadership* leadership = listening_to(from, client.shard)) {
      leadership->registrar().leave(client);
    }
  }
  for (records::LaneBatch& batch : peer_batch.batches) {
    propose(from, batch);
  }
  for (Request& request : peer_batch.requests) {
    if (listening_to(from, request.shard) != nullptr) {
      LocalShard& local = needs_.shards.at(request.shard);
      needs_.proposer.ask(local, std::move(request), from);
    }
  }
  for (const records::ReadQuery& query : peer_batch.read_queries) {
    needs_.barriers.read_index(query, from);
  }
}

// A leader ignores a process that has not asked to attach since the leadership began, or whose
// attachment has ended. The process does not know that yet, and some of its messages may have been
// skipped. It will ask to attach and resend everything in order.
Leadership* BatchExchange::listening_to(NodeId node, ShardId shard) {
  Leadership* leadership = needs_.shards.leadership(shard);
  if (leadership == nullptr || planted(Mutant::kHearsTheUnwelcome)) {
    return leadership;
  }
  // An attach request is not enough. It may be as late as the publishes behind it, whose clients
  // have moved to other nodes since (P-22).
  const AttachedProcess* process = leadership->processes().find(node);
  const bool listens = process != nullptr && (process->attachment != records::Attachment() ||
                                              leadership->is_attached(node));
  return listens ? leadership : nullptr;
}

}  // namespace godwit::shard_server
