#include "broker/front/packets/durable_exchange.h"

#include <algorithm>

#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"
#include "broker/front/shards/message_bytes.h"
#include "broker/front/state/connector_peer.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::front {

using mqtt::PacketType;
using mqtt::ReasonCode;
using records::AckKind;

namespace {

// MQTT 3.x has no error reply, and at a limit a success would be false.
bool closes(const Connection& connection, ReasonCode refusal) {
  return refusal == ReasonCode::kQuotaExceeded && !mqtt::is_v5(connection.version);
}

void await_pubrec(InShard& session, mqtt::PacketId id) {
  if (session.unanswered.insert(id)) {
    session.decided.erase(id);
    session.pubrec_order.push_back(id);
  }
}

void await_acceptance(InShard& session, mqtt::PacketId id) {
  await_pubrec(session, id);
  if (session.refused.erase(id) > 0) {
    session.decided.erase(id);
  }
}

AckKind kind_of_puback(const Connection& connection, mqtt::ReasonCode reason) {
  if (reason == mqtt::kFilteredByConnector && connection.is_connector) {
    return AckKind::kFiltered;
  }
  return connection.slot()->in_shard->is_counted && mqtt::is_error(reason) ? AckKind::kPubackRefused
                                                                           : AckKind::kPuback;
}

}  // namespace

ShardWaiter DurableExchange::waiter_of(const Connection& connection) const {
  return {ShardWaiter::Kind::kAck, number_of(needs_.settings.self, connection.id).value()};
}

ShardWaiter DurableExchange::begin_receive(const Connection& connection) const {
  ++connection.slot()->in_shard->open_receives;
  return {ShardWaiter::Kind::kReceive, waiter_of(connection).number};
}

// --- packets from the client ---------------------------------------------------------------------

void DurableExchange::receive(Connection& connection, const mqtt::Publish& publish, Instant now) {
  const SessionSlot& slot = *connection.slot();
  await_acceptance(*slot.in_shard, publish.packet_id);
  const PublishSource source{
      .tenant = slot.session.key.tenant, .publisher = &slot, .received = now};
  records::Qos2Receive receive{
      slot.in_shard->by, publish.packet_id,
      to_record(publish, source.tenant, client_hash(slot.session.key, needs_.settings),
                {.supersedes = needs_.shards.stamps().before(source.tenant, publish, false)}),
      needs_.fanout.destinations(publish, source)};
  if (publish.retain && !publish.dup) {  // A resend may be older than the waiting QoS 0 message.
    needs_.shards.outdate(source.tenant, publish.topic);
  }
  ShardWaiter waiter = begin_receive(connection);
  Instant until = kNever;
  if (publish.retain) {
    const bool is_versioned = receive.destinations.is_versioned;
    waiter = needs_.shards.until_stored(waiter, now, is_versioned);
    until = !is_versioned && needs_.leases.knows_all_routes(now) ? needs_.leases.all_known_until()
                                                                 : kNever;
  }
  const std::size_t ordered_bytes =
      receive.destinations.is_ordered
          ? OrderedPublishes::cost_of(receive.destinations, receive.message.size())
          : 0;
  // The request expires at `until`. After that, a new subscriber may be missing from the
  // destinations and may already have read the previous retained message.
  needs_.link.request(slot.in_shard->shard, std::move(receive), waiter, until);
  if (ordered_bytes > 0) {
    needs_.shards.ordered().ask(
        slot.in_shard->shard,
        {.session = slot.in_shard->by.session, .packet_id = publish.packet_id},
        {.since = now, .bytes = ordered_bytes});
  }
  if (planted(Mutant::kPubrecBeforeCommit)) {
    needs_.wire.send_ack(connection, PacketType::kPubrec, publish.packet_id, ReasonCode::kSuccess);
  }
}

void DurableExchange::receive_for(Connection& connection, mqtt::PacketId id, std::string record,
                                  ShardId to) {
  InShard& session = *connection.slot()->in_shard;
  await_acceptance(session, id);
  needs_.link.request(session.shard,
                      records::Qos2Receive{session.by, id, std::move(record), {.shards = {to}}},
                      begin_receive(connection));
}

void DurableExchange::refuse(Connection& connection, mqtt::PacketId id, ReasonCode reason) {
  SessionSlot& slot = *connection.slot();
  InShard& session = *slot.in_shard;
  slot.session.received_qos2.erase(id);
  await_pubrec(session, id);
  if (session.refused.insert_or_assign(id, reason).second) {
    session.decided.erase(id);
    needs_.link.request(session.shard, records::Qos2Release{session.by, id},
                        begin_receive(connection));
  }
}

void DurableExchange::refuse_unless_known(Connection& connection, mqtt::PacketId id) {
  InShard& session = *connection.slot()->in_shard;
  await_pubrec(session, id);
  if (!session.refused.emplace(id, ReasonCode::kQuotaExceeded).second) {
    return;
  }
  needs_.link.request(session.shard, records::Qos2Receive{.by = session.by, .packet_id = id},
                      begin_receive(connection));
  if (closes(connection, ReasonCode::kQuotaExceeded)) {
    SubscribeOrder::asked(session);  // P-22: no later publish is accepted before the next resend.
  }
}

bool DurableExchange::has_unanswered(const Connection& connection) {
  return connection.slot()->in_shard->unanswered.size() > 0;
}

void DurableExchange::take_back(Connection& connection, mqtt::PacketId id) {
  SessionSlot& slot = *connection.slot();
  free_share(slot, slot.session.shares.take_in_flight(id));
  needs_.link.acknowledge(*slot.in_shard, {AckKind::kNotAllowed, id}, waiter_of(connection));
}

void DurableExchange::acknowledge(Connection& connection, const mqtt::PublishAck& packet) {
  SessionSlot& slot = *connection.slot();
  InShard& session = *slot.in_shard;
  const bool is_over = packet.type == PacketType::kPuback || packet.type == PacketType::kPubcomp ||
                       (packet.type == PacketType::kPubrec && mqtt::is_error(packet.reason_code));
  if (is_over) {
    free_share(slot, slot.session.shares.take_in_flight(packet.packet_id));
  }
  const ShardWaiter waiter = waiter_of(connection);
  switch (packet.type) {
    case PacketType::kPuback:
      needs_.link.acknowledge(
          session, {kind_of_puback(connection, packet.reason_code), packet.packet_id}, waiter);
      break;
    case PacketType::kPubrec:
      if (!is_over) {
        session.unreleased.insert(packet.packet_id);
      }
      needs_.link.acknowledge(
          session, {is_over ? AckKind::kPubrecRefused : AckKind::kPubrec, packet.packet_id},
          waiter);
      break;
    case PacketType::kPubcomp:
      needs_.link.acknowledge(session, {AckKind::kPubcomp, packet.packet_id}, waiter);
      break;
    default:
      if (!slot.session.received_qos2.erase(packet.packet_id)) {
        session.arrived_before = 0;  // The PUBLISH came on an earlier connection.
      }
      slot.in_shard->unanswered.insert(packet.packet_id);
      needs_.link.request(session.shard, records::Qos2Release{session.by, packet.packet_id},
                          begin_receive(connection));
      break;
  }
}

// --- messages from the shard ---------------------------------------------------------------------

Connection* DurableExchange::find(const records::Owner& owner) {
  Connection* connection = needs_.connections.find(owner.connection);
  const SessionSlot* slot = connection == nullptr ? nullptr : connection->slot();
  const bool speaks_for_it = slot != nullptr && slot->in_shard != nullptr &&
                             slot->in_shard->by == records::Owned{owner.session, owner.epoch};
  return speaks_for_it ? connection : nullptr;
}

void DurableExchange::deliver(const records::Delivered& delivered, Instant now) {
  const records::Delivery& delivery = delivered.delivery;
  Connection* connection = find(delivery.owner);
  if (connection == nullptr) {
    return;  // The shard resends the message on the next connection.
  }
  SessionSlot& slot = *connection->slot();
  if (delivery.sequence <= slot.in_shard->taken) {
    return;
  }
  slot.in_shard->taken = delivery.sequence;
  slot.in_shard->acks_have_time = delivery.acks_have_time;
  if (slot.in_shard->backlog_uncounted > 0 && delivered.age > now - slot.in_shard->opened) {
    --slot.in_shard->backlog_uncounted;
    needs_.admission.count_message(delivered.record.size());
  }
  const records::MessageRecord record = read_record(delivered.record);
  mqtt::Publish publish = to_publish(record, delivered.age);
  if (connection->is_connector) {
    publish.properties = with_place(publish.properties, delivered, record, properties_);
  }
  const DeliveryFlags flags{.qos = delivery.qos,
                            .retain = delivery.retain,
                            .dup = delivery.dup,
                            .packet_id = delivery.packet_id,
                            .tailoring = {.subscription_identifiers = delivery.identifiers}};
  const std::uint16_t share =
      record.target ? slot.session.shares.number_of(record.target->filter) : std::uint16_t{0};
  if (share != 0) {
    slot.session.shares.note_in_flight(delivery.packet_id, share);
    if (!delivery.is_counted_by_group && !needs_.link.is_clustered()) {
      ShareLedger::took(slot, share);
      needs_.ledger.tell(ShareUpdate::Kind::kDebit, slot, share);
    }
  }
  const Outcome outcome = needs_.delivery.deliver_from_shard(
      slot, publish, flags, record.target.has_value(), now - delivered.age);
  if (outcome != Outcome::kHeld) {
    free_share(slot, slot.session.shares.take_in_flight(delivery.packet_id));
    // MQTT-3.1.2-25: the message is acknowledged as if it had been delivered.
    AckKind kind =
        delivery.qos == mqtt::Qos::kAtLeastOnce ? AckKind::kPuback : AckKind::kPubrecRefused;
    if (outcome == Outcome::kForbidden) {
      kind = AckKind::kNotAllowed;
    } else if (slot.in_shard->is_counted) {
      kind = outcome == Outcome::kRefused ? AckKind::kTooLarge : AckKind::kDenied;
    }
    needs_.link.acknowledge(*slot.in_shard, {kind, delivery.packet_id}, waiter_of(*connection));
  }
}

// Returns true if the client still waits for the reply to its PUBLISH or PUBREL, and marks the
// packet as answered. The client could mistake a second PUBCOMP for that of the next message with
// this id.
bool DurableExchange::is_awaited(const Connection& connection, mqtt::PacketId id, bool released) {
  const SessionSlot& slot = *connection.slot();
  if (planted(Mutant::kAnswersTwice)) {
    return true;
  }
  return slot.session.received_qos2.contains(id) != released && slot.in_shard->unanswered.erase(id);
}

// The shard also refuses the later publishes of a client for which it had no room (P-22).
void DurableExchange::receive_ended(records::ConnectionNumber number, bool was_too_busy) {
  Connection* connection = needs_.connections.find(number);
  if (connection == nullptr || !connection->is<Open>()) {
    return;
  }
  --connection->slot()->in_shard->open_receives;
  if (was_too_busy) {
    needs_.lifecycle.disconnect_after_answers(*connection, ReasonCode::kServerBusy);
  } else if (connection->reads_no_more) {
    needs_.lifecycle.disconnect_if_answered(*connection);
  }
}

void DurableExchange::operator()(const records::Qos2Received& received) {
  Connection* connection = find(received.owner);
  if (connection != nullptr &&
      (connection->slot()->session.received_qos2.contains(received.packet_id) ||
       planted(Mutant::kAnswersTwice))) {
    answer_in_order(*connection, received.packet_id);
  }
}

void DurableExchange::operator()(const records::Qos2Completed& completed) {
  Connection* connection = find(completed.owner);
  if (connection == nullptr) {
    return;
  }
  if (connection->slot()->in_shard->refused.contains(completed.packet_id)) {
    connection->slot()->session.received_qos2.erase(completed.packet_id);
    answer_in_order(*connection, completed.packet_id);
  } else if (is_awaited(*connection, completed.packet_id, true)) {
    needs_.wire.send_ack(
        *connection, PacketType::kPubcomp, completed.packet_id,
        completed.known ? ReasonCode::kSuccess : ReasonCode::kPacketIdentifierNotFound);
    needs_.order.received(*connection);
    send_held_pubrecs(*connection);
  }
}

void DurableExchange::answer_in_order(Connection& connection, mqtt::PacketId id) {
  InShard& session = *connection.slot()->in_shard;
  const auto* place = std::ranges::find(session.pubrec_order, id);
  if (place == session.pubrec_order.begin() || place == session.pubrec_order.end() ||
      planted(Mutant::kPubrecsSwap)) {
    send_pubrec(connection, id);
    send_held_pubrecs(connection);
  } else {
    rare_branch<"a PUBREC waits for an earlier one">();
    session.decided.insert(id);
  }
}

void DurableExchange::send_pubrec(Connection& connection, mqtt::PacketId id) {
  const SessionSlot& slot = *connection.slot();
  const bool is_refused =
      slot.in_shard->refused.contains(id) && !slot.session.received_qos2.contains(id);
  if (!is_awaited(connection, id, is_refused)) {
    return;
  }
  const auto refusal = slot.in_shard->refused.extract(id);
  if (refusal && closes(connection, refusal.mapped())) {
    if (is_refused) {
      rare_branch<"the shard does not know a resend at a limit">();
      needs_.lifecycle.disconnect_after_answers(connection, refusal.mapped());
      return;
    }
    rare_branch<"the shard knows a resend at a limit">();
    needs_.order.answered(connection);
  }
  needs_.wire.send_ack(connection, PacketType::kPubrec, id,
                       is_refused ? refusal.mapped() : ReasonCode::kSuccess);
  needs_.order.received(connection);
}

// A refusal may close the connection.
void DurableExchange::send_held_pubrecs(Connection& connection) {
  while (connection.slot() != nullptr && !connection.slot()->in_shard->pubrec_order.empty()) {
    InShard& session = *connection.slot()->in_shard;
    const mqtt::PacketId first = session.pubrec_order.front();
    const bool is_decided = session.decided.erase(first);
    if (!is_decided && session.unanswered.contains(first)) {
      return;
    }
    session.pubrec_order.pop_front();
    if (is_decided) {
      send_pubrec(connection, first);
    }
  }
}

// MQTT-4.4.0-1: a PUBREL answers a PUBREC, or resumes an exchange of an earlier connection. After
// an election or a lost peer batch the shard asks for PUBRELs again, even while their PUBCOMP is on
// its way. It always asks for those of earlier connections before it sends a message.
void DurableExchange::operator()(const records::SendPubrel& pubrel) {
  Connection* connection = find(pubrel.owner);
  if (connection == nullptr) {
    return;
  }
  InShard& session = *connection->slot()->in_shard;
  const bool answers = session.unreleased.erase(pubrel.packet_id);
  const bool resumes = session.taken == records::QueueSequence() && pubrel.known &&
                       session.released_at_start.insert(pubrel.packet_id);
  if (answers || resumes) {
    needs_.wire.send_ack(
        *connection, PacketType::kPubrel, pubrel.packet_id,
        pubrel.known ? ReasonCode::kSuccess : ReasonCode::kPacketIdentifierNotFound);
  }
}

void DurableExchange::operator()(const records::ShareFreed& freed) {
  if (Connection* connection = find(freed.owner)) {
    SessionSlot& slot = *connection->slot();
    if (freed.room == records::ShareFreed::Room::kForOne) {
      free_share(slot, slot.session.shares.number_of(freed.filter));
    } else {
      needs_.ledger.crowd(slot, freed.room == records::ShareFreed::Room::kNone);
    }
  }
}

void DurableExchange::free_share(SessionSlot& slot, std::uint16_t share) {
  const session::Share* its = slot.session.shares.find(share);
  // Messages from an earlier connection are not counted on this connection.
  if (its != nullptr && its->held > 0) {
    needs_.ledger.finished(slot, share, mqtt::kNoPacketId);
  }
}

void DurableExchange::operator()(const records::WrongAck& wrong) {
  if (Connection* connection = find(wrong.owner)) {
    needs_.lifecycle.disconnect(*connection, ReasonCode::kProtocolError);  // E-069
  }
}

}  // namespace godwit::front
