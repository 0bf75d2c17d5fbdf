#include "broker/front/packets/subscribe/subscribe_replies.h"

#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {
namespace {

void send_suback(Connection& connection, const SubscribeReply& reply, Wire& wire) {
  mqtt::Suback suback{.packet_id = reply.packet_id, .reason_codes = reply.reason_codes};
  // MQTT-3.1.2-29, MQTT-3.9.2-1: the Reason String is left out if it is not wanted, or too long.
  if (!reply.reason.empty() && connection.wants_reasons) {
    Bytes properties;
    mqtt::PropertiesWriter(properties).text(mqtt::PropertyId::kReasonString, reply.reason);
    suback.properties = mqtt::PropertiesView::from_checked(properties);
    if (wire.send(connection, suback)) {
      return;
    }
    suback.properties = {};
  }
  wire.send(connection, suback);
}

}  // namespace

void SubscribeReplies::add(SubscribeReply reply, const SessionSlot& slot,
                           records::Command command) {
  const std::uint64_t barrier = next_barrier_++;
  const ShardWaiter waiter{ShardWaiter::Kind::kSubscribe, barrier};
  InShard& session = *slot.in_shard;
  SubscribeOrder::asked(session);
  const Waiting& waiting = waiting_.emplace(barrier, Waiting{std::move(reply), true}).first->second;
  session.changes_way = waiting.way.is_any();
  session.keeps_no_local = waiting.way.keeps_no_local;
  if (waiting.way.leaves_shard) {
    session.deferred = std::make_unique<records::Request>(records::Request{
        needs_.settings.self, session.shard, token_of(waiter), std::move(command)});
    needs_.link.await_drain({ShardWaiter::Kind::kDeferred, session.connection.value()});
    return;
  }
  needs_.link.request(session.shard, std::move(command), waiter);
  if (planted(Mutant::kSubackBeforeCommit) && !waiting.unsubscribes && !waiting.way.is_any()) {
    committed(barrier);
  }
}

void SubscribeReplies::hold_for_fronts(Connection& connection) {
  if (needs_.settings.thread_count == 1) {
    return;
  }
  connection.waits_for_drain = true;
  needs_.mailroom.control_to_others(
      [&] { return RouteBarrier{.from = needs_.settings.self, .barrier = next_barrier_}; });
  held_.emplace(next_barrier_++, Held{connection.id, needs_.settings.thread_count - 1U});
}

void SubscribeReplies::committed(std::uint64_t barrier) {
  const auto found = waiting_.find(barrier);
  if (found == waiting_.end()) {
    return;
  }
  if (found->second.way.rises.empty()) {
    confirm_routes(std::move(waiting_.extract(found).mapped()));
  } else {
    needs_.link.await_drain({ShardWaiter::Kind::kDrain, barrier});
  }
}

void SubscribeReplies::drained(std::uint64_t barrier) {
  confirm_routes(std::move(waiting_.extract(barrier).mapped()));
}

void SubscribeReplies::send_deferred(records::ConnectionNumber number) {
  const Connection* connection = needs_.connections.find(number);
  if (connection != nullptr && connection->is<Open>()) {
    needs_.link.send_deferred(*connection->slot()->in_shard);
  }
}

void SubscribeReplies::not_committed(std::uint64_t barrier) {
  const auto found = waiting_.find(barrier);
  if (found == waiting_.end()) {
    return;
  }
  Connection* connection = needs_.connections.find(found->second.connection);
  waiting_.erase(found);
  if (connection != nullptr && connection->is<Open>()) {
    needs_.lifecycle.disconnect(*connection, mqtt::ReasonCode::kServerBusy);
  }
}

void SubscribeReplies::confirm_routes(Waiting waiting) {
  const std::vector<std::uint64_t> groups = std::exchange(waiting.stored_groups, {});
  const bool has_nodes = needs_.settings.shards.is_clustered;
  // This front too may have routed a retained message without the subscription
  // (shards/pending_retained.h).
  const bool asks_itself = has_nodes || (waiting.is_asked && !needs_.pending_retained.empty());
  // An UNSUBSCRIBE needs a barrier only so that its event stays behind that of a SUBSCRIBE.
  const bool may_overtake = waiting.unsubscribes && (waiting.announced.empty() || waiting_.empty());
  if ((needs_.settings.thread_count == 1 && groups.empty() && !asks_itself) || may_overtake) {
    finish(waiting);
    return;
  }
  // P-1: the barrier is needed even if every filter is known already. The RouteChange of an earlier
  // SUBSCRIBE may still be in transit, and so may a retained message that this subscriber saw live.
  waiting.confirmations = needs_.settings.thread_count - 1U +
                          static_cast<std::uint32_t>(groups.size()) + (has_nodes ? 1U : 0U) +
                          (asks_itself ? 1U : 0U);
  needs_.mailroom.control_to_others(
      [&] { return RouteBarrier{.from = needs_.settings.self, .barrier = next_barrier_}; });
  if (has_nodes) {
    needs_.link.await_nodes({ShardWaiter::Kind::kRoutes, next_barrier_});
  }
  if (asks_itself) {
    needs_.mailroom.control(needs_.settings.self,
                            RouteBarrier{.from = needs_.settings.self, .barrier = next_barrier_});
  }
  for (const std::uint64_t group : groups) {
    const auto home = ThreadIndex(static_cast<std::uint16_t>(group % needs_.settings.thread_count));
    needs_.mailroom.control(
        home, GroupBarrier{.group = group, .from = needs_.settings.self, .barrier = next_barrier_});
  }
  waiting_.emplace(next_barrier_++, std::move(waiting));
}

void SubscribeReplies::route_confirmed(std::uint64_t barrier) {
  if (const auto held = held_.find(barrier);
      held != held_.end() && --held->second.confirmations == 0) {
    needs_.wire.resume_after_shards(needs_.connections.find(held->second.connection));
    held_.erase(held);
  }
  const auto found = waiting_.find(barrier);
  if (found == waiting_.end() || --found->second.confirmations != 0) {
    return;
  }
  const Waiting waiting = std::move(found->second);
  waiting_.erase(found);
  finish(waiting);
}

void SubscribeReplies::finish(const Waiting& waiting) {
  Connection* connection = needs_.connections.find(waiting.connection);
  if (waiting.way.is_any() && connection != nullptr && connection->is<Open>()) {
    needs_.subscriptions.confirm(*connection->slot(), waiting.way);
    connection->slot()->in_shard->changes_way = false;
  }
  if (connection != nullptr && waiting.is_asked) {
    needs_.order.answered(*connection);
  }
  if (waiting.unsubscribes) {
    if (connection != nullptr && connection->is<Open>()) {
      needs_.events.unsubscribed(*connection, waiting.announced);
      needs_.wire.send(*connection, mqtt::Unsuback{.packet_id = waiting.packet_id,
                                                   .reason_codes = waiting.reason_codes});
    }
    return;
  }
  if (connection != nullptr && connection->is<Open>()) {
    needs_.events.subscribed(*connection, waiting.announced);
    send_suback(*connection, waiting, needs_.wire);
  }
  for (const std::uint64_t read : waiting.reads) {
    needs_.retained.begin(read, needs_.long_fanouts.last_added());
  }
  if (waiting.then) {
    waiting.then();
  }
}

}  // namespace godwit::front
