#include "broker/shard_server/server/leading/performer.h"

#include <algorithm>
#include <utility>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

namespace {

// The client may reuse the packet id once it learns of this event. So its node must learn in the
// same peer batch that the request is done, or the node could resend the request to the next leader
// (peers/batch_pieces.h).
bool ends_exchange(const shard::Event& event) {
  return std::holds_alternative<shard::Qos2Received>(event) ||
         std::holds_alternative<shard::Qos2Completed>(event);
}

// P-24: the will would overtake such a message if only one of the two has RETAIN.
bool follows_exchange(shard::Shard& shard, const records::DueWillRow& will) {
  const shard::DurableSession* session = shard.sessions().find(will.session);
  if (session == nullptr || session->row.ended || !session->has_under_way()) {
    return false;
  }
  BigEndianReader reader(as_bytes(will.message));
  const auto message = records::take_record(reader);
  return message && message->qos == mqtt::Qos::kExactlyOnce &&
         !planted(Mutant::kWillOvertakesExchange);
}

}  // namespace

struct Performer::Handlers {
  Performer& performer;
  LocalShard& local;
  shard::Shard& shard = local.replica->shard();
  Leadership& leadership = *local.leadership;

  // Returns the node of the owner's process, if that process can be told anything. A process that
  // still waits for its attach reply gets its answers after that reply.
  [[nodiscard]] std::optional<NodeId> node_of(const shard::Owner& owner) const {
    // Connections of earlier processes are gone, and their numbers are reused. Entries that are
    // replayed after a start must not reach the connections that have those numbers now.
    if (owner.attachment == leadership.attachment() || planted(Mutant::kTellsFormerOwners)) {
      return performer.identity_.node;
    }
    const AttachedProcess* process = owner.attachment == records::Attachment()
                                         ? nullptr
                                         : leadership.processes().find(owner.attachment);
    return process == nullptr ? std::nullopt : std::optional(process->node);
  }
  void tell(const shard::Owner& owner, records::SessionEvent event) const {
    if (const auto node = node_of(owner)) {
      performer.router_.send(*node, thread_of(owner.connection), Told{local.id, std::move(event)});
    }
  }
  void deliver(const std::vector<shard::Delivery>& deliveries) const {
    const std::byte* body = nullptr;
    SharedText record;  // The receivers of one message follow each other, and share it.
    for (const shard::Delivery& delivery : deliveries) {
      const auto node = node_of(delivery.owner);
      if (!node) {
        continue;
      }
      if (std::exchange(body, delivery.record.data()) != delivery.record.data()) {
        record = SharedText(as_text(delivery.record));
      }
      Delivered delivered{local.id, delivery, record, shard.time() - delivery.time};
      delivered.delivery.record = {};
      performer.router_.deliver(*node, thread_of(delivery.owner.connection), std::move(delivered));
    }
  }

  // An attachment from an earlier leader's entry is not handed out yet, because the next such entry
  // may end it. `reply_to_attached` finds it later if it lasts.
  void operator()(const shard::Attached& attached) const {
    if (local.leadership->knows_all()) {
      performer.attach(local, attached);
    }
  }
  void operator()(const shard::Opened& opened) const {
    records::Opened told = opened;
    if (const auto* session = shard.sessions().find(opened.owner.session)) {
      told.client_hash = session->row.client_hash;
      if (opened.session_present) {
        told.subscriptions = shard.sessions().subscriptions(*session);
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
  // This event concerns no connection.
  void operator()(const shard::SessionEnded& /*ended*/) const {}
  // Followers report these two events as well (replica/front_feed.h).
  void operator()(const shard::RetainedStored& /*stored*/) const {}
  void operator()(const shard::RouteChanged& /*changed*/) const {}

  void operator()(const records::Cutoff& cutoff) const { performer.router_.send(cutoff); }
  void operator()(const records::Parked& parked) const { performer.router_.send(parked); }
  void operator()(const shard::LaneTaken& taken) const {
    performer.lanes_.tell(
        {local.id, taken.lane, taken.last, true, {}, shard.lanes().last_extended(taken.lane)});
  }
  void operator()(const shard::LaneRefused& refused) const {
    performer.lanes_.tell({local.id, refused.lane, refused.expected, false, refused.cutoffs});
  }
  void operator()(const shard::OutboxAdded& added) const {
    if (const auto* row = shard.outboxes().find(added.destination, added.sequence)) {
      performer.lanes_.send(local, added.destination, added.sequence, *row);
    }
  }
  void operator()(const shard::WillDue& due) const {
    if (planted(Mutant::kForgetsDueWills) && leadership.attachment() == records::Attachment()) {
      return;
    }
    const auto* will = shard.wills().find(due.will);
    if (will == nullptr || performer.holds_.all) {
      return;
    }
    if (performer.holds_.behind_exchanges && follows_exchange(shard, *will)) {
      leadership.held_wills().push_back(due);
      return;
    }
    using enum records::LetterFlow;
    const auto flow = records::is_dead_letter(*will) ? performer.holds_.letters : kPublish;
    if (flow != kWait || planted(Mutant::kLettersNeverWait)) {
      performer.router_.to_fronts().tell(
          LaneExchange::kRouter,
          WillToMatch{local.id, due.session, due.will, will->client_id, will->user_name,
                      will->message, will->by_password, will->grant, flow == kDrop, will->delayed});
    }
  }
  void operator()(const shard::ConnectionLost& lost) const {
    performer.router_.to_fronts().tell(LaneExchange::kRouter, lost);
  }
};

void Performer::perform(LocalShard& local, const shard::Effects& effects) {
  const Handlers handlers{*this, local};
  for (const shard::WillDue& due : std::exchange(local.leadership->held_wills(), {})) {
    if (handlers.shard.wills().to_publish(due.will, handlers.shard.time()) != nullptr) {
      handlers(due);
    }
  }
  for (const shard::Event& event : effects.events) {
    if (!ends_exchange(event)) {
      std::visit(handlers, event);
    }
  }
  lanes_.send_runs();
  handlers.deliver(effects.deliveries);
  for (const shard::Event& event : effects.events) {
    if (ends_exchange(event)) {
      std::visit(handlers, event);
    }
  }
}

void Performer::resend_wills(LocalShard& local, bool only_letters) {
  if (!only_letters) {
    local.leadership->held_wills().clear();
  }
  for (const shard::WillDue& due : local.replica->shard().wills().due()) {
    if (!only_letters || due.session == records::SessionNumber()) {
      Handlers{*this, local}(due);
    }
  }
}

// --- processes that own sessions -----------------------------------------------------------------

void Performer::reply_to_attached(LocalShard& local) {
  const AttachedProcesses& processes = local.leadership->processes();
  for (const AttachedProcess& process : processes.all()) {
    if (process.attachment != records::Attachment() || process.is_attaching) {
      continue;
    }
    const auto known = local.replica->shard().lanes().find(process.process);
    if (known && !processes.is_lost(known->attachment)) {
      attach(local, *known);
    }
  }
}

void Performer::attach(LocalShard& local, const shard::Attached& attached) {
  AttachedProcess* process = local.leadership->attach(attached);
  if (process == nullptr) {
    return;
  }
  const records::AttachReply reply{local.id, attached.attachment, attached.last,
                                   local.replica->shard().lanes().last_extended(attached.process)};
  auto registered = std::exchange(process->registered, std::nullopt);
  if (process->node == identity_.node) {
    // Reset the shard client first if the attachment has changed. Otherwise it would ignore this
    // reply and wait for the reply to a new attach request, which a node never sends to itself.
    local.client.set_attachment(reply.attachment, router_.to_fronts());
    local.client.take_attach_reply(reply, router_.to_fronts());
    registered = local.client.registered();
  } else {
    router_.send(process->node, reply);
  }
  if (registered) {
    Answers displaced;
    local.leadership->registrar().take_over(process->node, *std::move(registered), displaced);
    router_.send(displaced);
  }
  shard::Effects again;
  local.replica->shard().tell_again(attached.attachment, again);
  perform(local, again);
  lanes_.resend(local, process->node);
}

}  // namespace godwit::shard_server
