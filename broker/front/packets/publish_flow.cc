#include "broker/front/packets/publish_flow.h"

#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"
#include "broker/front/fanout/sender_stamp.h"
#include "broker/front/state/connect_packet.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::front {
namespace {

using mqtt::Qos;
using mqtt::ReasonCode;

// Returns success if the publish uses only features that the CONNACK has offered.
ReasonCode check_offers(const Offers& offers, const mqtt::Publish& publish) {
  if (publish.qos > offers.maximum_qos) {
    return ReasonCode::kQosNotSupported;  // MQTT-3.2.2-11
  }
  if (publish.retain && !offers.retained_messages) {
    return ReasonCode::kRetainNotSupported;  // MQTT-3.2.2-14
  }
  return ReasonCode::kSuccess;
}

Acceptance::Question question_of(const SessionSlot& slot, const mqtt::Publish& publish,
                                 bool has_place) {
  const session::Session& session = slot.session;
  return {.from = session.is_connector ? Acceptance::From::kConnector : Acceptance::From::kClient,
          .tenant = session.key.tenant,
          .publish = publish,
          .has_place = has_place,
          .through = publish.qos == Qos::kExactlyOnce && slot.is_durable()
                         ? std::optional(slot.in_shard->shard)
                         : std::nullopt};
}

void note_own_retained(const PublishFlow::Needs& needs, SessionSlot& slot,
                       const mqtt::Publish& publish) {
  if (needs.settings.shards.is_clustered) {
    slot.in_shard->has_retained = true;
  }
  if (slot.retained_reads != nullptr) {
    needs.retained.saw_own(slot, publish, needs.pending_acks.next_number());
  }
}

}  // namespace

[[gnu::flatten]] void PublishFlow::receive(Connection& connection, const mqtt::Frame& frame,
                                           Instant now) {
  auto packet =
      mqtt::decode_publish(frame, decode_context(connection, needs_.settings.limits.codec));
  if (!packet) {
    needs_.lifecycle.malformed(connection, packet.error());
    return;
  }
  const bool has_alias = packet->topic_alias != 0;
  ReasonCode fault = has_alias ? resolve_alias(connection, *packet) : ReasonCode::kSuccess;
  if (fault == ReasonCode::kSuccess) {
    fault = check_offers(needs_.settings.offers, *packet);
  }
  if (fault != ReasonCode::kSuccess) {
    needs_.lifecycle.disconnect(connection, fault);
    return;
  }
  needs_.probe.publish_received(packet->qos);
  SessionSlot& slot = *connection.slot();
  const bool has_place = needs_.retained_quota.take(connection);
  // Detect a resend before `check` can refuse it: an error tells the client that the id is free.
  const bool is_repeat =
      packet->qos == Qos::kExactlyOnce && slot.session.received_qos2.contains(packet->packet_id);
  if (is_repeat && !slot.is_durable()) {
    // MQTT-4.3.3-10, E-066, E-067: a resend is acknowledged and not published again. If the first
    // PUBLISH still waits for its PUBREC, that one PUBREC answers both.
    if (!needs_.pending_acks.waits(connection, packet->packet_id)) {
      needs_.pending_acks.confirm(connection, packet->qos, packet->packet_id);
    }
    return;
  }
  const ReasonCode refusal = check(slot, *packet);
  if (refusal != ReasonCode::kSuccess) {
    refuse(connection, *packet, refusal);
    return;
  }
  if (packet->topic.begins_with_dollar() &&
      delays_.applies(packet->topic, client_id_of(connection))) {
    delay(connection, *packet, has_place, now);
    return;
  }
  const mqtt::Frame* as_received = has_alias ? nullptr : &frame;
  if (!needs_.settings.stamps.empty() && stamp(slot, *packet)) [[unlikely]] {
    as_received = nullptr;
  }
  const Verdict verdict =
      packet->qos == Qos::kAtMostOnce
          ? Verdict::kAccept
          : needs_.acceptance.verdict(question_of(slot, *packet, has_place), now);
  if (verdict != Verdict::kAccept && refuse_at_limit(connection, *packet, verdict)) {
    return;
  }
  if (packet->retain) {
    note_own_retained(needs_, slot, *packet);
  }
  if (packet->qos == Qos::kExactlyOnce && !note_qos2(connection, packet->packet_id)) {
    return;
  }
  const bool is_timed = needs_.stages.is_publish_due() && observe(connection, *packet, now);
  route(connection, *packet, as_received, has_place, now);
  if (is_timed) [[unlikely]] {
    needs_.stages.routed(connection, needs_.pending_acks.next_number());
  }
}

[[gnu::cold, gnu::noinline]] void PublishFlow::delay(Connection& connection, mqtt::Publish publish,
                                                     bool has_place, Instant now) {
  const SessionSlot& slot = *connection.slot();
  const auto asked =
      delays_.read(publish.topic, publish.payload.size() + publish.properties.raw().size());
  if (!asked) {
    delays_.note(asked.error(), client_id_of(connection));
    if (asked.error() == Delays::Fault::kLevel || asked.error() == Delays::Fault::kFull) {
      static_cast<void>(refuse_at_limit(connection, publish, Verdict::kOverBudget));
    } else if (mqtt::is_v5(connection.version) || publish.qos == Qos::kAtMostOnce) {
      refuse(connection, publish, ReasonCode::kTopicNameInvalid);
    } else {  // MQTT 3.x has no error reply, and a success would be false.
      needs_.lifecycle.disconnect_after_answers(connection, ReasonCode::kTopicNameInvalid,
                                                Delays::explain(asked.error()));
    }
    return;
  }
  publish.topic = asked->topic;
  if (const ReasonCode refusal = check(slot, publish); refusal != ReasonCode::kSuccess) {
    refuse(connection, publish, refusal);
    return;
  }
  static_cast<void>(stamp(slot, publish));
  const Verdict verdict = delays_.verdict(question_of(slot, publish, has_place), now);
  if ((verdict != Verdict::kAccept && refuse_at_limit(connection, publish, verdict)) ||
      (publish.qos == Qos::kExactlyOnce && !note_qos2(connection, publish.packet_id))) {
    return;
  }
  std::string record = delays_.record_of(publish, asked->seconds, &slot);
  if (publish.qos == Qos::kExactlyOnce && slot.is_durable()) {
    needs_.durable.receive_for(connection, publish.packet_id, std::move(record),
                               needs_.shards.shard_of(slot.session.key.tenant, publish.topic));
    return;
  }
  const std::uint64_t number = delays_.send(publish, record, &connection, now);
  if (publish.qos == Qos::kAtMostOnce) {
    needs_.pending_acks.report_to(number, [](bool /*is_safe*/) {});
  }
}

ByteView PublishFlow::payload_for_shards(const Connection& connection, const mqtt::Frame& frame,
                                         Instant now, records::Destinations& to) const {
  const auto packet = peek_publish(connection, frame, needs_.settings.limits.codec);
  if (!needs_.settings.shards.sends_pieces || !packet) {
    return {};
  }
  const session::Session& session = connection.slot()->session;
  const bool is_accepted =
      !is_broker_topic(packet->topic) &&
      needs_.policy.authorize(session.subject(),
                              access::Request::to_publish(packet->qos, packet->retain),
                              packet->topic) &&
      needs_.acceptance.verdict(question_of(*connection.slot(), *packet, true), now) ==
          Verdict::kAccept;
  if (!is_accepted) {
    return {};
  }
  to = needs_.fanout.keepers_of(session.key.tenant, *packet);
  if (packet->qos == Qos::kExactlyOnce && connection.slot()->in_shard != nullptr) {
    to.shards.push_back(connection.slot()->in_shard->shard);
  }
  return to.shards.empty() && to.groups.empty() ? ByteView() : packet->payload;
}

bool PublishFlow::stamp(const SessionSlot& slot, mqtt::Publish& publish) {
  const session::Session& session = slot.session;
  return stamp_sender(publish, {session.key.client_id.view(), session.principal.user_name.view()},
                      needs_.settings, stamped_);
}

bool PublishFlow::observe(const Connection& connection, const mqtt::Publish& publish, Instant now) {
  needs_.probe.show(client_id_of(connection), publish);
  return needs_.stages.received(connection, publish, now);
}

inline void PublishFlow::route(Connection& connection, const mqtt::Publish& publish,
                               const mqtt::Frame* frame, bool has_place, Instant now) {
  const SessionSlot& slot = *connection.slot();
  if (publish.qos == Qos::kExactlyOnce && slot.is_durable()) {
    needs_.durable.receive(connection, publish, now);
    return;
  }
  const FanoutResult result =
      needs_.fanout.distribute(publish, {.tenant = slot.session.key.tenant,
                                         .publisher = &slot,
                                         .frame = frame,
                                         .frame_version = connection.version,
                                         .received = now,
                                         .ticket = {.whom = FanoutTicket::For::kClient,
                                                    .connection = connection.id,
                                                    .qos = publish.qos,
                                                    .packet_id = publish.packet_id},
                                         .has_place = has_place});
  needs_.shards.hold_back_if_much(connection, publish);
  connection.fanning_out = !result.done;
  if (result.done && !result.has_pending_ack) {
    needs_.pending_acks.confirm(connection, publish.qos, publish.packet_id);
  }
}

[[gnu::noinline]] ReasonCode PublishFlow::resolve_alias(Connection& connection,
                                                        mqtt::Publish& packet) {
  const session::SessionLimits& limits = needs_.settings.limits;
  // An alias is local to this connection: the forwarded message carries the topic (E-046).
  const std::uint16_t alias = std::exchange(packet.topic_alias, std::uint16_t{0});
  if (alias > limits.topic_alias_maximum) {
    return ReasonCode::kTopicAliasInvalid;  // MQTT-3.3.2-9, MQTT-3.2.2-18
  }
  if (packet.topic.empty()) {
    if (connection.aliases != nullptr) {
      packet.topic = connection.aliases->inbound.find(alias);
    }
    return packet.topic.empty() ? ReasonCode::kProtocolError : ReasonCode::kSuccess;  // E-045
  }
  // E-048: the alias is set even if the message is refused later.
  if (connection.aliases == nullptr) {
    connection.aliases = std::make_unique<TopicAliases>(0, 0);
  }
  InboundAliases& aliases = connection.aliases->inbound;
  const std::size_t bytes_before = aliases.bytes();
  const bool fits = aliases.set(alias, packet.topic, limits.topic_alias_bytes_max);
  needs_.probe.aliases_changed(bytes_before, aliases.bytes());
  return fits ? ReasonCode::kSuccess : ReasonCode::kQuotaExceeded;
}

ReasonCode PublishFlow::check(const SessionSlot& slot, const mqtt::Publish& publish) const {
  if (publish.topic.begins_with_dollar()) {
    // E-089: clients may not publish to the broker's own topics.
    if (is_broker_topic(publish.topic)) {
      return ReasonCode::kNotAuthorized;
    }
    // E-034: clients may not publish to the name of a shared subscription.
    if (publish.topic.text().starts_with("$share/")) {
      return ReasonCode::kTopicNameInvalid;
    }
    // Such a topic is outside of every mount. A delayed message comes here again, with its own.
    if (slot.connection->is_mounted && (needs_.settings.delayed.messages_max == 0 ||
                                        !publish.topic.text().starts_with(mqtt::kDelayedPrefix))) {
      needs_.probe.denied(DeniedAction::kPublish);
      return ReasonCode::kNotAuthorized;
    }
  }
  if (!needs_.policy.authorize(slot.session.subject(),
                               access::Request::to_publish(publish.qos, publish.retain),
                               publish.topic)) {
    needs_.probe.denied(DeniedAction::kPublish);
    return ReasonCode::kNotAuthorized;
  }
  return ReasonCode::kSuccess;
}

void PublishFlow::note_refusal(const Connection& connection, const mqtt::Publish& publish,
                               ReasonCode reason, bool is_queue_full) {
  needs_.probe.publish_refused(is_queue_full);
  if (const session::Traces* traces = needs_.probe.traces()) {
    traces->note({client_id_of(connection), connection.address, publish.topic}, "refused", [&] {
      return std::string(mqtt::reason_code_name(reason)) +
             " topic=" + session::Traces::shortened(publish.topic);
    });
  }
}

[[gnu::cold, gnu::noinline]] void PublishFlow::refuse(Connection& connection,
                                                      const mqtt::Publish& publish,
                                                      ReasonCode reason, bool is_queue_full) {
  note_refusal(connection, publish, reason, is_queue_full);
  if (publish.qos == Qos::kAtMostOnce) {
    return;
  }
  if (!mqtt::is_v5(connection.version) && reason == ReasonCode::kQuotaExceeded) {
    // MQTT 3.x has no error reply, and a success would be false. The client may reconnect to retry.
    needs_.lifecycle.disconnect_after_answers(connection, reason,
                                              is_queue_full ? kQueueIsFull : std::string_view());
    return;
  }
  const bool is_for_shard = publish.qos == Qos::kExactlyOnce && connection.slot()->is_durable();
  const bool would_wait = connection.first_pending_ack() != 0;
  if (is_for_shard && (publish.dup || would_wait || needs_.durable.has_unanswered(connection))) {
    // MQTT-4.6.0-3: the refusal keeps its place among the PUBRECs that come from the shard.
    needs_.durable.refuse(connection, publish.packet_id, reason);
    return;
  }
  // A 3.x client gets a normal acknowledgement of a forbidden publish (MQTT311-3.3.5-2).
  needs_.pending_acks.confirm(connection, publish.qos, publish.packet_id, reason, is_queue_full);
}

[[gnu::cold, gnu::noinline]] bool PublishFlow::refuse_at_limit(Connection& connection,
                                                               const mqtt::Publish& publish,
                                                               Verdict verdict) {
  const SessionSlot& slot = *connection.slot();
  const bool is_queue_full = verdict == Verdict::kQueueFull;
  const bool is_resent = publish.dup && slot.is_durable();
  // A 3.x client resends before it acknowledges anything. If that closed each of its connections,
  // it could never drain a full queue of its own.
  if (is_queue_full && is_resent && !mqtt::is_v5(connection.version) && connection.queue_refuses) {
    return false;
  }
  // The first attempt came on this connection. If it still waits, its PUBREC answers both.
  if (publish.qos == Qos::kExactlyOnce && slot.session.received_qos2.contains(publish.packet_id)) {
    if (!slot.in_shard->unanswered.contains(publish.packet_id)) {
      needs_.pending_acks.confirm(connection, publish.qos, publish.packet_id);
    }
    return true;
  }
  if (verdict == Verdict::kRetainedFull) {
    needs_.probe.retained_refused();
  } else if (verdict == Verdict::kShardDown) {
    rare_branch<"a publish needs a shard that is down">();
    needs_.probe.publish_blocked();
  }
  // A refusal would be false if the shard has accepted an earlier attempt.
  if (publish.qos != Qos::kExactlyOnce || !is_resent) {
    refuse(connection, publish, ReasonCode::kQuotaExceeded, is_queue_full);
  } else if (planted(Mutant::kResendPassesLimits)) {
    return false;
  } else if (note_qos2(connection, publish.packet_id)) {
    note_refusal(connection, publish, ReasonCode::kQuotaExceeded, is_queue_full);
    needs_.durable.refuse_unless_known(connection, publish.packet_id);
  }
  return true;
}

bool PublishFlow::note_qos2(Connection& connection, mqtt::PacketId id) {
  session::PacketIdSet& received = connection.slot()->session.received_qos2;
  if (received.contains(id)) {
    return true;  // A resend does not count again.
  }
  // MQTT-3.3.4-7: only 5.0 clients are told the limit; for 3.x the range of ids is the bound. The
  // count restarts on each connection (4.9), because ids of earlier connections are in the shard.
  if (mqtt::is_v5(connection.version) &&
      received.size() >= needs_.settings.limits.receive_maximum) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kReceiveMaximumExceeded,
                                "more unfinished QoS 2 publishes than limits.receive_maximum");
    return false;
  }
  received.insert(id);
  return true;
}

}  // namespace godwit::front
