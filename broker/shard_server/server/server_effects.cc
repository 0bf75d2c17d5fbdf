// Performs the effects of the entries that a shard server applies. They become answers to fronts,
// lane messages between shards, and messages for other nodes.
#include <utility>

#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {

using records::Destination;

namespace {

// Wills and messages for this node's clean sessions belong to no connection, so one front takes
// them all.
constexpr ThreadIndex kRouter{0};

}  // namespace

// --- one handler for each effect -----------------------------------------------------------------

struct ShardServer::Performer {
  ShardServer& server;
  ShardId shard;
  ShardReplica& replica;

  void tell(const shard::Owner& owner, records::SessionEvent event) const {
    answer(owner, Told{shard, std::move(event)});
  }
  // A process that still waits for its attach reply gets the answer after that reply.
  void answer(const shard::Owner& owner, Answer answer) const {
    if (is_here(owner)) {
      server.hear({thread_of(owner.connection), std::move(answer)});
    } else if (const AttachedProcess* attached_process =
                   replica.attached_processes().find(owner.attachment);
               attached_process != nullptr && owner.attachment != records::Attachment()) {
      server.tell(*attached_process, thread_of(owner.connection), std::move(answer));
    }
  }
  // Connections of earlier processes are gone, and their numbers are reused. Entries that are
  // replayed after a start must not reach the connections that have those numbers now.
  [[nodiscard]] bool is_here(const shard::Owner& owner) const {
    return owner.attachment == replica.attachment() || planted(Mutant::kTellsFormerOwners);
  }
  [[nodiscard]] bool knows(const shard::Owner& owner) const {
    return is_here(owner) || replica.attached_processes().find(owner.attachment) != nullptr;
  }
  // This event concerns no connection.
  void operator()(const shard::SessionEnded& /*ended*/) const {}
  void operator()(const shard::Attached& attached) const {
    // The attachment may also be a replayed one of an earlier process, or belong to a process that
    // waits at another node.
    server.attach_reply(shard, replica, attached);
  }
  void operator()(const shard::Opened& opened) const {
    records::Opened told = opened;
    if (const auto* session = replica.shard().sessions().find(opened.owner.session)) {
      told.client_hash = session->row.client_hash;
      if (opened.session_present) {
        told.subscriptions = replica.shard().sessions().subscriptions(*session);
      }
    }
    tell(opened.owner, std::move(told));
  }
  void operator()(const shard::OpenRefused& refused) const {
    tell({refused.attachment, refused.connection, {}, {}}, refused);
  }
  void operator()(const shard::Fence& fence) const {
    if (!planted(Mutant::kFencesNobody)) {
      tell(fence.former, fence);
    }
  }
  void operator()(const shard::Qos2Received& received) const { tell(received.owner, received); }
  void operator()(const shard::Qos2Completed& completed) const { tell(completed.owner, completed); }
  void operator()(const shard::SendPubrel& pubrel) const { tell(pubrel.owner, pubrel); }
  void operator()(const shard::WrongAck& wrong) const { tell(wrong.owner, wrong); }
  void operator()(const shard::ShareFreed& freed) const { tell(freed.owner, freed); }
  // ShardServer::apply reports these two events for every entry, on leaders and followers.
  void operator()(const shard::RetainedStored& /*kept*/) const {}
  void operator()(const shard::RouteChanged& /*changed*/) const {}

  void operator()(const shard::LaneTaken& taken) const {
    if (taken.lane == replica.lane().id()) {
      replica.lane().taken(taken.last, server.answers_);
    } else {
      server.tell_lane(shard, taken.lane, taken.last, true);
    }
  }
  void operator()(const shard::LaneRefused& refused) const {
    if (refused.lane == replica.lane().id()) {
      server.rewind(replica.lane(), refused.expected);
    } else {
      server.tell_lane(shard, refused.lane, refused.expected, false);
    }
  }
  void operator()(const shard::OutboxAdded& added) const {
    const auto* row = replica.shard().outboxes().find(added.destination, added.sequence);
    if (row != nullptr) {
      server.send_outbox(shard, added.destination, added.sequence, *row);
    }
  }
  void operator()(const shard::WillDue& due) const {
    if (planted(Mutant::kForgetsDueWills) && replica.attachment() == records::Attachment()) {
      return;
    }
    if (const auto* will = replica.shard().wills().find(due.will)) {
      server.answers_.tell(kRouter, WillToMatch{shard, due.session, due.will, will->client_id,
                                                will->user_name, will->message});
    }
  }
};

// --- events of the log ---------------------------------------------------------------------------

void ShardServer::role_changed(raft::GroupId group, const raft::RoleChange& change) {
  ShardReplica& of = replica(shard_of(group));
  const ShardId shard = shard_of(group);
  has_applied_ = true;  // The metrics change, because only its leader counts a shard's sessions.
  ShardClient& shard_client = shard_clients_.at(shard);
  if (const auto loss = terms_.end(shard, change.term, ports_.clock.now())) {
    probe_.leader_lost(*loss);
  }
  if (change.role != raft::RoleName::kLeader) {
    of.follow(answers_);
    shard_client.serve(leader_of(shard), answers_);
    resend_outboxes(shard);
    tell_taken(shard);
    return;
  }
  terms_.begin(shard, change.term);
  of.lead(answers_, core(shard).log().last().index, ports_.clock.now());
  shard_client.serve(identity_.node, answers_);
  keep_leaders_calm(ports_.clock.now());
  gaps_.clear();
  // The outboxes still have to be delivered, from this shard and to it. Destinations recognise the
  // messages that they already have.
  for (auto& [other, replica_of_other] : replicas_) {
    if (planted(Mutant::kOutboxNotResent)) {
      break;
    }
    resend_outbox(shard, other, LaneSequence(1));
    if (other != shard && replica_of_other->leads()) {
      resend_outbox(other, shard, LaneSequence(1));
    }
  }
  resend_outbox(shard, identity_.node, LaneSequence(1));
  for (const shard::WillDue& due : of.shard().wills().due()) {
    Performer{*this, shard, of}(due);
  }
}

void ShardServer::apply(raft::GroupId group, const raft::Entry& entry,
                        const raft::Configuration& configuration) {
  const ShardId shard = shard_of(group);
  ShardReplica& to = replica(shard);
  if (!failure_.empty()) {
    return;
  }
  // The effects are sent before the answers that report the requests as done.
  Answers done;
  const auto applied = to.apply(entry, configuration, ports_.clock.now(), done);
  if (!applied) {
    fail_with(shard, applied.error().text);
    return;
  }
  has_applied_ = true;
  if (to.leads() || !planted(Mutant::kRoutesOnlyAtLeader)) {
    tell_routes(shard, to.effects());
  }
  if (to.leads() || !planted(Mutant::kRetainedOnlyAtLeader)) {
    tell_retained(shard, to.effects());
  }
  if (peer_sessions_.has_partners()) {
    know_routes(shard, to, entry.index);
  }
  if (to.leads()) {
    probe_.applied(to.effects());
    perform(shard, to, to.effects());
  }
  hand_on(done);
}

raft::LogIndex ShardServer::durable(raft::GroupId group) {
  return replica(shard_of(group)).saved_index();
}

// --- effects -------------------------------------------------------------------------------------

void ShardServer::tell_routes(ShardId shard, const shard::Effects& effects) {
  for (const shard::Event& event : effects.events) {
    if (const auto* changed = std::get_if<shard::RouteChanged>(&event)) {
      answers_.tell_every(identity_.thread_count,
                          RouteTold{shard, changed->tenant, changed->filter, changed->add});
    }
  }
}

// The client may reuse the packet id once it learns of this event. So its node must learn in the
// same peer batch that the request is done, or the node could resend the request to the next leader
// (peers/batch_pieces.h).
static bool ends_exchange(const shard::Event& event) {
  return std::holds_alternative<shard::Qos2Received>(event) ||
         std::holds_alternative<shard::Qos2Completed>(event);
}

void ShardServer::perform(ShardId shard, ShardReplica& replica, const shard::Effects& effects) {
  const Performer performer{*this, shard, replica};
  for (const shard::Event& event : effects.events) {
    if (!ends_exchange(event)) {
      std::visit(performer, event);
    }
  }
  for (const shard::Delivery& delivery : effects.deliveries) {
    if (!performer.knows(delivery.owner)) {
      continue;
    }
    Delivered delivered{shard, delivery, std::string(as_text(delivery.record)),
                        replica.shard().time() - delivery.time};
    delivered.delivery.record = {};
    performer.answer(delivery.owner, std::move(delivered));
  }
  for (const shard::Event& event : effects.events) {
    if (ends_exchange(event)) {
      std::visit(performer, event);
    }
  }
}

void ShardServer::resend_outbox(ShardId shard, const Destination& to, LaneSequence from) {
  ShardReplica& source = replica(shard);
  source.shard().outboxes().for_each(
      [&](const Destination& destination, LaneSequence sequence, const records::OutboxRow& row) {
        if (destination == to && sequence >= from) {
          send_outbox(shard, to, sequence, row);
        }
      });
}

void ShardServer::close_gap(ShardId from, ShardId to, LaneSequence expected) {
  // Each batch after a gap gets its own refusal. Only the first refusal needs to cause a resend.
  LaneSequence& last = gaps_[{from, to}];
  if (expected > last) {
    last = expected;
    resend_outbox(from, to, expected);
  }
}

void ShardServer::send_outbox(ShardId shard, const Destination& to, LaneSequence sequence,
                              const records::OutboxRow& row) {
  const auto age = std::max(replica(shard).shard_time(ports_.clock.now()) - row.time,
                            std::chrono::milliseconds(0));
  const auto* node = std::get_if<NodeId>(&to);
  if (node == nullptr) {
    bring_batch(std::get<ShardId>(to),
                {records::lane_of(shard), sequence, records::aged(row.message, age)});
    return;
  }
  for (const AttachedProcess& attached_process : replica(shard).attached_processes().all()) {
    if (attached_process.node == *node && attached_process.attachment != records::Attachment()) {
      tell(attached_process, kRouter,
           ForNode{shard, sequence, records::aged(row.message, age),
                   sequence < attached_process.first_message, age});
    }
  }
}

}  // namespace godwit::shard_server
