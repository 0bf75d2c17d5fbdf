// Exchanges peer batches with the processes of other nodes: those that own sessions of shards led
// here, and those that lead shards whose sessions are owned here.
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {

using records::Destination;
using records::PeerBatch;

namespace {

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

// --- in ------------------------------------------------------------------------------------------

void ShardServer::receive(NodeId from, PeerBatch peer_batch) {
  const PeerSessions::Heard heard = peer_sessions_.hear(from, peer_batch, ports_.clock.now());
  if (heard.opens) {
    meet(from);
  }
  if (heard.in_order) {
    if (heard.age > std::chrono::milliseconds(0)) {
      grow_older(peer_batch, heard.age);
    }
    read(from, peer_batch);
  }
}

void ShardServer::meet(NodeId node) {
  gaps_.clear();
  lease_requests_.erase(node);
  leases_.ask_again(node);
  node_routes_.meet(node);
  for (auto& [shard, shard_client] : shard_clients_) {
    replica(shard).attached_processes().leave(node);  // The node will ask to attach again.
    if (shard_client.leader() == node) {
      shard_client.attach_again(answers_);
      resend_outboxes(shard);
    }
  }
}

void ShardServer::read(NodeId from, PeerBatch& peer_batch) {
  if (peer_batch.lease_request > 0) {
    std::deque<LeaseRequest>& requests = lease_requests_[from];
    requests.push_back({peer_batch.lease_request, ports_.clock.now(), {}});
    if (requests.size() > kLeaseRequestsMax) {
      requests.pop_front();
    }
  }
  if (peer_batch.node_routes.version > 0) {
    node_routes_.hear(from, peer_batch.node_routes, answers_);
  }
  node_routes_.known(from, peer_batch.knows_version);
  hear(peer_batch.statuses);
  for (records::Relayed& message : peer_batch.relayed) {
    hear(from, std::move(message));
  }
  read_as_owner(from, peer_batch);
  read_as_leader(from, peer_batch);
}

// Reads what the leaders of shards send to this process as an owner of their sessions.
void ShardServer::read_as_owner(NodeId from, records::PeerBatch& peer_batch) {
  for (const records::Lease& lease : peer_batch.leases) {
    leases_.renewed(from, lease);
    const auto shard_client = shard_clients_.find(lease.shard);
    if (shard_client == shard_clients_.end()) {
      continue;
    }
    // The next entry may not come soon, so check now whether the lease on routes is valid.
    leases_.knows(lease.shard, replica(lease.shard).applied());
    if (shard_client->second.leader() == from) {
      shard_client->second.set_attachment(lease.attachment, answers_);
    }
  }
  for (const records::AttachReply& attach_reply : peer_batch.attach_replies) {
    if (const auto shard_client = shard_clients_.find(attach_reply.shard);
        shard_client != shard_clients_.end() && shard_client->second.leader() == from) {
      shard_client->second.take_attach_reply(attach_reply, answers_);
      replica(attach_reply.shard).lane().take_attach_reply(attach_reply.taken, answers_);
    }
  }
  for (const records::LaneStatus& news : peer_batch.lanes) {
    hear(news);
  }
  for (const records::ReadIndex& index : peer_batch.read_indexes) {
    reads_.answered(index);
  }
  for (Answers::One& one : peer_batch.answers) {
    const auto shard = said_by_leader_of(one.answer);
    const auto shard_client = shard ? shard_clients_.find(*shard) : shard_clients_.end();
    // Ignore a former leader: the new leader gets all requests again, and packet ids may be reused.
    const bool is_late = shard_client != shard_clients_.end() &&
                         !shard_client->second.believes(from) &&
                         !planted(Mutant::kHearsFormerLeaders);
    if (one.to.value() < identity_.thread_count && !is_late) {
      hear(std::move(one));
    }
  }
}

// Reads what owners and other shards send to the shards that are led here.
void ShardServer::read_as_leader(NodeId from, records::PeerBatch& peer_batch) {
  for (const records::RoutesKnown& known : peer_batch.routes_known) {
    if (ShardReplica* replica = leading_replica(known.shard)) {
      replica->granted_leases().confirm(from, raft::LogIndex(known.index));
    }
  }
  for (records::AttachRequest& attach_request : peer_batch.attach_requests) {
    if (ShardReplica* replica = leading_replica(attach_request.shard)) {
      replica->attached_processes().add(from, peer_batch.from, std::move(attach_request.clients));
      if (replica->knows_all()) {
        // The process's registered clients must be known before its later requests are read.
        receive_processes(attach_request.shard, *replica);
      }
    }
  }
  // Ignore a process that has not asked to attach since this node became leader, or whose
  // attachment has ended. The process does not know that yet, and some of its messages may have
  // been skipped. It will ask to attach and resend everything in order.
  const auto has_sent_attach = [&](ShardReplica& replica) {
    return replica.attached_processes().registration_of(from) != 0 ||
           planted(Mutant::kHearsTheUnwelcome);
  };
  for (const records::Unregistered& client : peer_batch.unregistered) {
    if (ShardReplica* replica = leading_replica(client.shard);
        replica != nullptr && has_sent_attach(*replica)) {
      replica->unregister(client);
    }
  }
  for (records::LaneBatch& batch : peer_batch.batches) {
    ShardReplica* replica = leading_replica(batch.to);
    if (replica != nullptr &&
        (records::is_shard_lane(batch.batch.lane) || has_sent_attach(*replica))) {
      replica->take_from_lane(std::move(batch.batch));
    }
  }
  for (Request& request : peer_batch.requests) {
    if (ShardReplica* replica = leading_replica(request.shard);
        replica != nullptr && has_sent_attach(*replica)) {
      ask(*replica, std::move(request), from);
    }
  }
  for (const records::ReadQuery& query : peer_batch.read_queries) {
    read_index(query, from);
  }
}

void ShardServer::hear(Answers::One one) {
  const auto* done = std::get_if<Done>(&one.answer);
  const auto* refused = std::get_if<Refused>(&one.answer);
  if (auto* told = std::get_if<Told>(&one.answer)) {
    auto* completed = std::get_if<records::Qos2Completed>(&told->event);
    if (const auto shard_client = shard_clients_.find(told->shard);
        shard_client != shard_clients_.end()) {
      shard_client->second.hear(told->event);
      if (completed != nullptr) {
        shard_client->second.forgive(*completed);
      }
    }
    if (const auto* opened = std::get_if<records::Opened>(&told->event);
        opened != nullptr && peer_sessions_.has_partners()) {
      publisher_epochs_.hear(opened->client_hash, opened->owner.epoch, ports_.clock.now());
    }
  }
  if (auto* message = std::get_if<records::ForNode>(&one.answer);
      message != nullptr && message->sequence == LaneSequence()) {
    hear(std::move(*message));
    return;
  }
  if (done == nullptr && refused == nullptr) {
    answers_.tell(one.to, std::move(one.answer));
    return;
  }
  const ShardId shard = shard_of(done != nullptr ? done->token : refused->token);
  if (const auto shard_client = shard_clients_.find(shard); shard_client != shard_clients_.end()) {
    shard_client->second.answered(one.answer, answers_);
  }
}

void ShardServer::hear(const records::LaneStatus& news) {
  if (records::is_shard_lane(news.lane)) {
    const ShardId source = records::shard_of(news.lane);
    ShardReplica* replica = leading_replica(source);
    if (replica != nullptr && news.is_taken) {
      if (replica->shard().outboxes().waits(news.of, news.sequence)) {
        replica->propose(records::OutboxDone{Destination(news.of), news.sequence});
      }
    } else if (replica != nullptr) {
      close_gap(source, news.of, news.sequence);
    }
    return;
  }
  const auto shard_client = shard_clients_.find(news.of);
  if (shard_client == shard_clients_.end() || news.lane != identity_.process) {
    return;
  }
  shard_client->second.lane_answered();
  if (news.is_taken) {
    replica(news.of).lane().taken(news.sequence, answers_);
  } else {
    rewind(replica(news.of).lane(), news.sequence);
  }
}

void ShardServer::rewind(Lane& lane, LaneSequence expected) {
  if (lane.rewind(expected, answers_)) {
    probe_.lane_lost();
  }
}

ShardReplica* ShardServer::leading_replica(ShardId shard) {
  const auto found = replicas_.find(shard);
  return found != replicas_.end() && found->second->leads() ? found->second.get() : nullptr;
}

// --- out -----------------------------------------------------------------------------------------

void ShardServer::write_peer_batches() {
  const Instant now = ports_.clock.now();
  keep_leases(now);
  node_routes_.answer_barriers(answers_);
  for (const NodeId node : peer_sessions_.partners()) {
    if (peer_sessions_.is_open(node)) {
      ask_for_leases(node, peer_sessions_.to(node), now);
    }
  }
  for (auto& [shard, shard_client] : shard_clients_) {
    const auto leader = shard_client.leader();
    if (leader && shard_client.has_news(replica(shard).lane()) &&
        peer_sessions_.is_open(*leader)) {  // A node has no peer session with itself.
      shard_client.write(peer_sessions_.to(*leader), replica(shard).lane(), now,
                         leases_.may_own(shard, now), answers_);
    }
  }
  peer_sessions_.take(now, to_peers_.peer_batches);
}

void ShardServer::ask_own_replicas() {
  for (auto& [shard, shard_client] : shard_clients_) {
    if (shard_client.leader() != identity_.node) {
      continue;
    }
    for (const records::Unregistered& client : shard_client.take_left()) {
      replica(shard).unregister(client);
    }
    if (!shard_client.has_requests()) {
      continue;
    }
    std::vector<Request> requests;
    const Instant now = ports_.clock.now();
    shard_client.write_requests(requests, now, leases_.may_own(shard, now), answers_);
    for (Request& request : requests) {
      ask(replica(shard), std::move(request), identity_.node);
    }
  }
}

void ShardServer::ask(ShardReplica& replica, Request request, NodeId asker) {
  Answers answers;
  if (std::holds_alternative<records::Open>(request.command)) {
    replica.set_has_lease(has_lease(replica.shard().id()));
  }
  replica.request(std::move(request), answers, asker);
  hand_on(answers);
}

void ShardServer::admit(ShardReplica& replica) {
  if (replica.knows_clients()) {
    return;
  }
  Answers answers;
  replica.set_has_lease(has_lease(replica.shard().id()));
  replica.admit([&](NodeId node) { return node == identity_.node || peer_sessions_.is_open(node); },
                ports_.clock.now(), answers);
  hand_on(answers);
}

bool ShardServer::has_lease(ShardId shard) const {
  const auto until = core(shard).lease_until();
  return until && ports_.clock.now() < *until;
}

void ShardServer::hand_on(Answers& answers) {
  for (Answers::One& one : answers.all) {
    if (one.node == NodeId()) {
      answers_.all.push_back(std::move(one));
    } else if (one.node == identity_.node) {
      hear(std::move(one));
    } else {
      peer_sessions_.to(one.node).answers.push_back(std::move(one));
    }
  }
}

void ShardServer::tell(const AttachedProcess& attached_process, ThreadIndex to, Answer answer) {
  if (attached_process.node == identity_.node) {
    hear({to, std::move(answer)});
  } else {
    peer_sessions_.to(attached_process.node).answers.push_back({to, std::move(answer)});
  }
}

void ShardServer::tell_lane(ShardId by, const records::LaneId& lane, LaneSequence sequence,
                            bool is_taken) {
  const records::LaneStatus news{by, lane, sequence, is_taken};
  if (!records::is_shard_lane(lane)) {
    if (const AttachedProcess* attached_process = replica(by).attached_processes().find(lane)) {
      peer_sessions_.to(attached_process->node).lanes.push_back(news);
    }
  } else if (leading_replica(records::shard_of(lane)) != nullptr) {
    hear(news);
  } else if (const auto leader = leader_of(records::shard_of(lane))) {
    peer_sessions_.to(*leader).lanes.push_back(news);
  }
}

// The acknowledgement may have gone to the previous leader, or nowhere if no leader was known.
void ShardServer::tell_taken(ShardId source) {
  const records::LaneId lane = records::lane_of(source);
  for (const auto& [shard, replica] : replicas_) {
    const auto taken = replica->leads() ? replica->shard().lanes().last(lane) : std::nullopt;
    if (taken && *taken > LaneSequence() && !planted(Mutant::kTakenToldOnce)) {
      tell_lane(shard, lane, *taken, true);
    }
  }
}

void ShardServer::bring_batch(ShardId to, records::PublishBatch batch) {
  if (ShardReplica* replica = leading_replica(to)) {
    replica->take_from_lane(std::move(batch));
  } else if (const auto leader = leader_of(to)) {
    peer_sessions_.to(*leader).batches.push_back({to, std::move(batch)});
  }  // Otherwise the batch is resent when the shard has a leader.
}

void ShardServer::bring(const records::NodePublish& message) {
  for (const NodeId node : message.nodes) {
    if (!peer_sessions_.bring(node, message.record) && !bring_around(node, message.record)) {
      probe_.node_message_dropped();
    }
  }
}

bool ShardServer::bring_around(NodeId to, const std::string& record) {
  const auto way = peer_sessions_.is_open(to) ? std::nullopt : gossip_.way_to(to);
  return way && peer_sessions_.bring(*way, {identity_.node, to, identity_.process,
                                            peer_sessions_.peer_epoch_with(to), record});
}

void ShardServer::hear(records::ForNode message) {
  BigEndianReader reader(as_bytes(message.record));
  const auto record = records::take_record(reader);
  if (record && record->epoch != records::Epoch() &&
      !publisher_epochs_.hear(record->publisher, record->epoch, ports_.clock.now()) &&
      !planted(Mutant::kAcceptsOldEpochs)) {
    probe_.message_overtaken();
    return;
  }
  // The first front passes the message on to the other fronts.
  answers_.tell(ThreadIndex(0), std::move(message));
}

// A message is relayed only once: a node passes it on only if it came directly from its writer.
void ShardServer::hear(NodeId from, records::Relayed message) {
  if (message.to == identity_.node) {
    if (peer_sessions_.hear(message)) {
      hear(records::ForNode{.record = std::move(message.record), .age = message.age});
    }
  } else if (message.from == from) {
    const NodeId to = message.to;
    if (peer_sessions_.bring(to, std::move(message))) {
      probe_.node_message_relayed();
    } else {
      probe_.node_message_dropped();
    }
  }
}

void ShardServer::resend_outboxes(ShardId to) {
  for (const auto& [shard, replica] : replicas_) {
    if (replica->leads() && !planted(Mutant::kOutboxNotResent)) {
      resend_outbox(shard, to, LaneSequence(1));
    }
  }
}

std::optional<NodeId> ShardServer::leader_of(ShardId shard) const {
  const raft::Raft* replica = driver_.find(group_of(shard));
  if (replica == nullptr) {
    return std::nullopt;  // The shard does not exist; messages for it wait forever.
  }
  const auto leader = replica->configuration().node_of(replica->role().leader);
  // The Raft core may already lead while the shard replica learns that only later in this turn.
  return leader == identity_.node ? std::nullopt : leader;
}

// --- processes that own sessions -----------------------------------------------------------------

void ShardServer::receive_processes(ShardId shard, ShardReplica& replica) {
  for (const AttachedProcess& attached_process : replica.attached_processes().all()) {
    const bool is_new =
        attached_process.attachment == records::Attachment() && !attached_process.is_attaching;
    if (const auto known =
            is_new ? replica.shard().lanes().find(attached_process.process) : std::nullopt;
        known && !replica.is_lost(known->attachment)) {
      attach_reply(shard, replica, *known);
    }
  }
}

void ShardServer::attach_reply(ShardId shard, ShardReplica& replica,
                               const shard::Attached& attached) {
  AttachedProcess* attached_process = replica.attach_reply(attached, answers_);
  if (attached_process == nullptr) {
    return;
  }
  const records::AttachReply attach_reply{shard, attached.attachment, attached.last};
  auto registered = std::exchange(attached_process->registered, std::nullopt);
  if (attached_process->node == identity_.node) {
    // Reset the shard client first if the attachment has changed. Otherwise it would ignore this
    // reply and wait for the reply to a new attach request, which a node never sends to itself.
    shard_clients_.at(shard).set_attachment(attach_reply.attachment, answers_);
    shard_clients_.at(shard).take_attach_reply(attach_reply, answers_);
    registered = shard_clients_.at(shard).registered();
  } else {
    peer_sessions_.to(attached_process->node).attach_replies.push_back(attach_reply);
  }
  if (registered) {
    Answers displaced;
    replica.hear_registered(attached_process->node, *std::move(registered), displaced);
    hand_on(displaced);
  }
  shard::Effects again;
  replica.shard().tell_again(attached.attachment, again);
  perform(shard, replica, again);
  resend_outbox(shard, attached_process->node, LaneSequence(1));
}

}  // namespace godwit::shard_server
