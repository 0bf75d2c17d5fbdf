// Handles the replies and events that the node's shards send to a front, one overload per kind.

#include <variant>

#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"
#include "broker/front/dispatch.h"
#include "broker/front/shards/message_bytes.h"

namespace godwit::front {
namespace {

using mqtt::ReasonCode;
using Parts = Front::Parts;

// When this many messages from other nodes wait behind a long fan-out, further QoS 0 messages from
// other nodes are dropped.
constexpr std::size_t kForNodeMax = 10'000;

// Handles an event that a shard reports about a session.
struct TakeEvent {
  static ReasonCode reason_of(records::OpenRefusal refusal) {
    switch (refusal) {
      case records::OpenRefusal::kNotAuthorized:
        return ReasonCode::kClientIdentifierNotValid;  // P-17
      case records::OpenRefusal::kNoRoom:
        return ReasonCode::kServerBusy;
      case records::OpenRefusal::kTenantFull:
        return ReasonCode::kQuotaExceeded;
      case records::OpenRefusal::kAttachmentEnded:
      case records::OpenRefusal::kTakenOver:
        break;
    }
    return ReasonCode::kServerUnavailable;
  }

  Parts& parts;
  ShardId shard;
  Instant now;

  void operator()(const records::Opened& opened) const {
    if (GroupStorage::is_of_group(opened.owner.connection)) {
      parts.groups.opened(shard, opened, now);
    } else if (parts.leases.may_own(shard, now)) {
      parts.session_opens.opened(shard, opened, now);
      parts.lease_guard.opened(shard, opened.owner.connection, now);
    } else {
      rare_branch<"a session is opened after its lease">();
      parts.session_end.undo_open(shard, opened.owner);
      parts.session_opens.refused(opened.owner.connection, ReasonCode::kServerUnavailable);
    }
  }
  void operator()(const records::OpenRefused& refused) const {
    Connection* connection = parts.connections.find(refused.connection);
    SessionSlot* slot = connection == nullptr ? nullptr : connection->slot();
    if (slot != nullptr && slot->is_registered()) {
      rare_branch<"a registered client is refused its session">();
      if (refused.reason == records::OpenRefusal::kAttachmentEnded) {
        parts.lease_guard.cut_off(refused.connection);
      } else {
        parts.lifecycle.fence(*slot);  // The client has connected elsewhere by now.
      }
    } else {
      parts.session_opens.refused(refused.connection, reason_of(refused.reason));
    }
  }
  void operator()(const records::Fence& fence) const { parts.takeovers.hear(shard, fence); }
  template <class Event>
  void operator()(const Event& event) const {
    parts.durable(event);
  }
};

void disconnect(Parts& parts, Connection* connection) {
  if (connection != nullptr && connection->is<Open>()) {
    parts.lifecycle.disconnect(*connection, ReasonCode::kServerBusy);
  }
}

// Handles the commit of a retained message. If a lease on routes has expired since a publish
// without a version was routed, a new subscriber may have missed both the live and the retained
// message. The publisher is then disconnected without an acknowledgement, so that it resends.
void stored(Parts& parts, const PendingRetained::Write& write, Instant now, bool is_extended) {
  if (write.waiter.kind == ShardWaiter::Kind::kReceive) {
    parts.durable.receive_ended(records::ConnectionNumber(write.waiter.number), false);
  }
  if (write.waiter.kind != ShardWaiter::Kind::kPublish) {
    return;
  }
  if (!write.is_versioned && !parts.leases.knew_all_since(write.routed, now)) {
    rare_branch<"routes lapse while a retained message is stored">();
    disconnect(parts, parts.pending_acks.fail(write.waiter.number));
  }
  std::vector<ShardId> further;
  for (std::uint16_t shard = 0; is_extended && shard < parts.link.shard_count(); ++shard) {
    if (!parts.leases.is_down(ShardId(shard), now)) {
      further.emplace_back(shard);
    }
  }
  if (!parts.shards.ordered().follow(write.waiter.number, now, further)) {
    parts.pending_acks.part_done(write.waiter.number);
  }
}

void newest_stored(Parts& parts, std::uint64_t number) {
  parts.shards.stored(number);
  for (const ConnectionId id : parts.shards.take_resumable()) {
    if (Connection* connection = parts.connections.find(id)) {
      connection->waits_for_retained = false;
      parts.wire.end_hold(*connection);
    }
  }
}

// Handles a request that has succeeded.
void done(Parts& parts, ShardWaiter waiter, Instant now, bool is_extended = false) {
  switch (waiter.kind) {
    case ShardWaiter::Kind::kPublish:
    case ShardWaiter::Kind::kEarly:
      parts.pending_acks.part_done(waiter.number);
      break;
    case ShardWaiter::Kind::kAfterDrain:
      parts.link.drained();
      break;
    case ShardWaiter::Kind::kDrain:
      parts.subscribe_replies.drained(waiter.number);
      break;
    case ShardWaiter::Kind::kDeferred:
      parts.subscribe_replies.send_deferred(records::ConnectionNumber(waiter.number));
      break;
    case ShardWaiter::Kind::kSubscribe:
      parts.subscribe_replies.committed(waiter.number);
      break;
    case ShardWaiter::Kind::kRoutes:
      parts.subscribe_replies.route_confirmed(waiter.number);
      break;
    case ShardWaiter::Kind::kRetained:
      parts.retained.taken_by_shard(waiter.number);
      break;
    case ShardWaiter::Kind::kNewestStored:
      newest_stored(parts, waiter.number);
      break;
    case ShardWaiter::Kind::kQueuedQos0:
      parts.publish_order.qos0_is_answered(waiter.number);
      break;
    case ShardWaiter::Kind::kRetainedStored:
      stored(parts, parts.pending_retained.end(waiter.number), now, is_extended);
      break;
    case ShardWaiter::Kind::kRead:
      parts.retained.caught_up(waiter.number);
      break;
    case ShardWaiter::Kind::kRetainedQuota:
      parts.retained_quota.caught_up();
      break;
    case ShardWaiter::Kind::kCatchUp:
      parts.link.caught_up();
      break;
    case ShardWaiter::Kind::kFarewell:
      parts.lifecycle.farewell(records::ConnectionNumber(waiter.number));
      break;
    case ShardWaiter::Kind::kFenced:
      parts.session_end.forget_goodbye(records::ConnectionNumber(waiter.number));
      break;
    case ShardWaiter::Kind::kClaim:
      parts.groups.claim_done(waiter.number, now);
      break;
    case ShardWaiter::Kind::kPayload:
      parts.large_publishes.sent_ahead(records::ConnectionNumber(waiter.number), now);
      break;
    case ShardWaiter::Kind::kArrival:
      parts.publish_order.end_wait(waiter.number, true);
      break;
    case ShardWaiter::Kind::kRenewal:
      parts.auth_flow.stored(parts.connections.find(records::ConnectionNumber(waiter.number)));
      break;
    case ShardWaiter::Kind::kReceive:
      parts.durable.receive_ended(records::ConnectionNumber(waiter.number), false);
      break;
    default:  // The others wait only for a refusal, or an event carries their result.
      break;
  }
}

void publish_refused(Parts& parts, std::uint64_t pending_ack) {
  if (pending_ack != 0) {
    parts.shards.ordered().forget(pending_ack);
    disconnect(parts, parts.pending_acks.fail(pending_ack));
    parts.pending_acks.part_done(pending_ack);
  }
}

// The client's own publishes may have filled the shard, and would do so again as resends.
void ack_refused(Parts& parts, records::ConnectionNumber number, records::Refusal reason) {
  Connection* connection = parts.connections.find(number);
  if (reason == records::Refusal::kBusy && connection != nullptr && connection->is<Open>()) {
    parts.lifecycle.disconnect_after_answers(*connection, ReasonCode::kServerBusy);
  } else {
    disconnect(parts, connection);
  }
}

// Handles a request that has failed or whose outcome is unknown. Only committed work is
// acknowledged, so a client that waits for an acknowledgement is disconnected and can retry.
void refused(Parts& parts, ShardWaiter waiter, records::Refusal reason, Instant now) {
  switch (waiter.kind) {
    case ShardWaiter::Kind::kPublish:
      publish_refused(parts, waiter.number);
      break;
    case ShardWaiter::Kind::kRetainedStored:
      refused(parts, parts.pending_retained.end(waiter.number).waiter, reason, now);
      break;
    case ShardWaiter::Kind::kOpen:
      parts.session_opens.refused(records::ConnectionNumber(waiter.number),
                                  ReasonCode::kServerUnavailable);
      break;
    case ShardWaiter::Kind::kSubscribe:
      parts.subscribe_replies.not_committed(waiter.number);
      break;
    case ShardWaiter::Kind::kReceive:
      if (reason == records::Refusal::kBusy) {
        parts.durable.receive_ended(records::ConnectionNumber(waiter.number), true);
        break;
      }
      [[fallthrough]];
    case ShardWaiter::Kind::kRenewal:
    case ShardWaiter::Kind::kSession:
      disconnect(parts, parts.connections.find(records::ConnectionNumber(waiter.number)));
      break;
    case ShardWaiter::Kind::kAck:
      ack_refused(parts, records::ConnectionNumber(waiter.number), reason);
      break;
    case ShardWaiter::Kind::kRetained: {
      // The client's next connection resumes after the last message that the session's shard has.
      const SessionSlot* slot = parts.retained.reader_of(waiter.number);
      disconnect(parts, slot == nullptr ? nullptr : slot->connection);
      done(parts, waiter, now);
      break;
    }
    case ShardWaiter::Kind::kQueuedQos0:
      parts.probe.message_dropped(DropReason::kQos0NotQueued);
      [[fallthrough]];
    case ShardWaiter::Kind::kEarly:
    case ShardWaiter::Kind::kAfterDrain:
    case ShardWaiter::Kind::kDrain:
    case ShardWaiter::Kind::kDeferred:
    case ShardWaiter::Kind::kRoutes:
    case ShardWaiter::Kind::kNewestStored:
    case ShardWaiter::Kind::kRead:
    case ShardWaiter::Kind::kRetainedQuota:
    case ShardWaiter::Kind::kCatchUp:
    case ShardWaiter::Kind::kFarewell:
    case ShardWaiter::Kind::kPayload:
    case ShardWaiter::Kind::kFenced:
    case ShardWaiter::Kind::kNobody:
      done(parts, waiter, now);
      break;
    case ShardWaiter::Kind::kArrival:
      parts.publish_order.end_wait(waiter.number, false);
      break;
    case ShardWaiter::Kind::kClaim:
      parts.groups.claim_refused(waiter.number, now);
      break;
    case ShardWaiter::Kind::kGroup:
      parts.group_storage.refused(records::ConnectionNumber(waiter.number), now);
      break;
  }
}

void confirm(Parts& parts, const records::ForNode& message) {
  if (message.sequence == records::LaneSequence()) {
    return;
  }
  parts.link.request(
      message.shard,
      records::OutboxDone{records::Destination(parts.settings.shards.node), message.sequence});
}

// Estimates when the message was published. Returns kNever if the message was not delayed.
Instant publication(const records::ForNode& message, Instant now) {
  // The clocks of two machines drift apart by less than this margin in a minute
  // (broker/shard_server/peers/delay.h). Because of the margin, a client that has just connected
  // may get a duplicate, which is better than a loss.
  constexpr std::chrono::milliseconds kClocksPart(10);
  return message.age > kClocksPart && !planted(Mutant::kComesAgainElsewhere)
             ? now - (message.age - kClocksPart)
             : kNever;
}

// Delivers a message to the subscribers that do not get it from a shard's queue: sessions that live
// only in a front, and subscribers at QoS 0. These deliveries need not survive this process, so the
// message is confirmed to its shard as soon as the fan-out ends. Returns false if the fan-out takes
// several turns.
bool hand_out(Parts& parts, const records::ForNode& message, Instant published, Instant now) {
  if (message.is_old) {
    rare_branch<"a message for a former process is dropped">();
    confirm(parts, message);
    return true;
  }
  const records::MessageRecord record = read_record(message.record);
  mqtt::Publish publish = to_publish(record, std::chrono::milliseconds(0));
  const auto publisher =
      planted(Mutant::kForgetsWhoPublished) ? 0 : static_cast<std::uint32_t>(record.publisher);
  const bool has_expired = record.has_expired();
  if (record.is_for_groups_only && (!has_expired || planted(Mutant::kExpiresUncounted))) {
    record.groups.for_each([&](records::GroupId group) {
      parts.shared.bring({group.value(), record.tenant, publish, publisher, message.hand_ons}, now);
    });
    confirm(parts, message);
    return true;
  }
  if (has_expired) {
    rare_branch<"a message expires on its way to a node">();
    publish.retain = false;  // It has lost its payload, but removes no retained message.
  } else {
    parts.shards.stamps().saw(record);
  }
  if (planted(Mutant::kGivesLessThanPromised)) {
    publish.qos = mqtt::Qos::kAtMostOnce;
  }
  publish.retain = publish.retain && !planted(Mutant::kForgetsRetainFlag);
  const FanoutResult result =
      parts.fanout.distribute(publish, {.tenant = record.tenant,
                                        .publisher_hash = publisher,
                                        .received = now,
                                        // A client that has connected since may have read an older
                                        // retained message.
                                        .published = publish.retain ? kNever : published,
                                        .ticket = {.whom = FanoutTicket::For::kShard},
                                        .is_in_shards = true,
                                        .named = &record.groups,
                                        .is_for_groups = !parts.link.is_clustered(),
                                        .has_expired = has_expired});
  if (result.done) {
    confirm(parts, message);
  }
  return result.done;
}

struct TakeAnswer {
  Parts& parts;
  Instant now;

  void operator()(const records::Done& answer) const {
    done(parts, waiter_of(answer.token), now, answer.is_extended);
  }
  void operator()(const records::Refused& answer) const {
    const ShardWaiter waiter = waiter_of(answer.token);
    // A lane is too busy for such a publish only behind a refused one, so its PUBACK never went
    // out.
    if (waiter.kind == ShardWaiter::Kind::kEarly && answer.reason != records::Refusal::kBusy) {
      parts.probe.message_dropped(DropReason::kNotStored);
    }
    refused(parts, waiter, answer.reason, now);
  }
  void operator()(const records::Told& told) const {
    std::visit(TakeEvent{parts, told.shard, now}, told.event);
  }
  void operator()(const records::Delivered& delivered) const {
    if (GroupStorage::is_of_group(delivered.delivery.owner.connection)) {
      parts.groups.deliver(delivered, now);
    } else {
      parts.durable.deliver(delivered, now);
    }
  }
  // Sweeps, and routes that are not of shared groups, are in the table of the process already. Only
  // the first front hears of them.
  void operator()(const records::RoutesSwept& /*swept*/) const { parts.probe.show_routes(); }
  void operator()(const records::RouteTold& told) const {
    const auto filter = mqtt::TopicFilter::from_checked(told.filter);
    if (filter.is_shared() && parts.link.is_clustered()) {
      change_route(parts, told,
                   routing::Destination::of_group(SharedSubscriptions::group_of(
                       routing::without_part(told.tenant), filter, parts.settings)));
    } else if (filter.is_shared()) {
      parts.groups.durable_member(told, false);
    } else {
      parts.probe.show_routes();
    }
  }
  void operator()(const records::NodeRouteTold& told) const {
    const records::NodeRoute& route = told.route;
    const auto filter = mqtt::TopicFilter::from_checked(route.filter);
    if (!filter.is_shared()) {
      parts.probe.show_routes();
      return;
    }
    const std::uint64_t group = SharedSubscriptions::group_of(route.tenant, filter, parts.settings);
    if (parts.group_nodes.hear(group, told)) {
      change_route(parts, route, routing::Destination::of_group_at_nodes(group));
    }
  }
  void operator()(const records::RetainedTold& told) const {
    const records::MessageRecord record = read_record(told.record);
    if (record.payload.empty() && planted(Mutant::kRetainedStaysElsewhere)) {
      return;
    }
    if (parts.link.is_clustered()) {
      parts.shards.stamps().stored(record);
    }
    parts.retained_home.hear(record, told.age, now);
  }
  void operator()(const records::RetainedFound& found) const {
    parts.retained_home.take(found, now);
  }
  void operator()(const records::HistorySlice& slice) const {
    parts.history_cursors.take(slice, now);
  }
  void operator()(const records::DelayedUse& use) const { parts.publish_flow.delays().hear(use); }
  // Confirms the routes only after all retained messages routed without them are committed.
  void operator()(const records::RoutesTold& told) const {
    parts.pending_retained.then([&parts = parts, told] {
      if (told.of == records::Destination(NodeId())) {
        parts.drain_calls.take(told.index);
      } else {
        parts.link.mail().routes_heard.push_back(told);
      }
    });
  }
  void operator()(const records::LeaseState& lease) const {
    parts.leases.hear(lease, now);
    parts.settings.shards.reads_once = now >= parts.reads_once_from;
    if (now < lease.fresh_until) {
      parts.retained.shard_serves(lease.shard);
    }
  }
  void operator()(const records::CutOff& cut) const { parts.lease_guard.cut_off(cut.connection); }
  void operator()(const records::MoveClients& order) const { parts.mover.take(order); }
  void operator()(const records::FeaturesTold& told) const {
    // After a rise, messages without a version may still wait in outboxes.
    constexpr Duration kRiseSettles = std::chrono::seconds(30);
    ShardSettings& shards = parts.settings.shards;
    if (told.has_versions && !shards.has_versions) {
      parts.reads_once_from = shards.writer == 0 ? Instant::min() : now + kRiseSettles;
    }
    shards.sends_pieces = told.sends_pieces;
    shards.has_versions = told.has_versions;
    shards.reads_values = told.has_versions;  // Both come with feature level 4.
    shards.writer = told.process + parts.settings.self.value();
  }
  void operator()(const records::ReadBegins& begins) const {
    const ShardWaiter waiter = waiter_of(begins.token);
    if (waiter.kind == ShardWaiter::Kind::kRead) {
      parts.retained.caught_up(waiter.number, begins.versions, parts.long_fanouts.last_added());
    } else if (waiter.kind == ShardWaiter::Kind::kCatchUp) {
      parts.link.caught_up(records::down_in(begins.versions));
    } else {
      done(parts, waiter, now);
    }
  }
  void operator()(const records::NodeNamed& named) const {
    parts.settings.shards.node = named.node;
  }
  void operator()(const records::ForNode& message) const {
    if (message.sequence == records::LaneSequence()) {
      if (parts.for_node.size() >= kForNodeMax) {
        parts.probe.message_dropped(DropReason::kMemoryBudget);
        return;
      }
    } else if (records::LaneSequence& last = parts.for_node_last[message.shard];
               message.sequence > last) {
      last = message.sequence;
    } else {
      return;  // This is a duplicate: a shard's leader, old or new, resends unconfirmed messages.
    }
    const Instant published = publication(message, now);
    if (!parts.for_node.empty() || !hand_out(parts, message, published, now)) {
      parts.for_node.push_back({message, published});
    }
  }
  void operator()(const records::WillToMatch& will) const { parts.wills.match(will, now); }
  void operator()(const records::ConnectionLost& lost) const { parts.events.lost(lost); }
};

}  // namespace

void take_answer(Parts& parts, const records::Answer& answer, Instant now) {
  std::visit(TakeAnswer{parts, now}, answer);
}

void handed_out(Parts& parts, Instant now) {
  confirm(parts, parts.for_node.front().message);
  parts.for_node.pop_front();
  while (!parts.for_node.empty() &&
         hand_out(parts, parts.for_node.front().message, parts.for_node.front().published, now)) {
    parts.for_node.pop_front();
  }
}

}  // namespace godwit::front
