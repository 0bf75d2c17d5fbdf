#include "broker/front/packets/ack_flow.h"

namespace godwit::front {

using mqtt::PacketType;
using mqtt::ReasonCode;
using session::AckOutcome;

[[gnu::flatten]] void AckFlow::acknowledge(Connection& connection, const mqtt::Frame& frame,
                                           Instant now) {
  const auto packet =
      mqtt::decode_publish_ack(frame, decode_context(connection, needs_.settings.limits.codec));
  if (!packet) {
    needs_.lifecycle.malformed(connection, packet.error());
    return;
  }
  SessionSlot& slot = *connection.slot();
  if (packet->reason_code == ReasonCode::kNotAuthorized && connection.is_local &&
      take_back(slot, packet->packet_id, now)) [[unlikely]] {
    return;
  }
  if (slot.is_durable()) {
    needs_.durable.acknowledge(connection, *packet);
    return;
  }
  session::SendWindow& window = slot.session.window;
  const std::size_t bytes_before = window.bytes();
  const session::SendWindow::Origin origin = window.origin_of(packet->packet_id);
  AckOutcome outcome = AckOutcome::kUnknown;
  switch (packet->type) {
    case PacketType::kPuback:
      outcome = window.puback(packet->packet_id);
      break;
    case PacketType::kPubrec:
      outcome = window.pubrec(packet->packet_id, mqtt::is_error(packet->reason_code));
      break;
    case PacketType::kPubcomp:
      outcome = window.pubcomp(packet->packet_id);
      break;
    default:
      release(connection, *packet);
      return;
  }
  needs_.probe.in_flight_changed(bytes_before, window.bytes());
  if (outcome == AckOutcome::kWrongPacket) {
    needs_.lifecycle.disconnect(connection, ReasonCode::kProtocolError);  // E-069
    return;
  }
  if (outcome == AckOutcome::kSendPubrel) {
    needs_.wire.send_ack(connection, PacketType::kPubrel, packet->packet_id, ReasonCode::kSuccess);
  } else if (outcome == AckOutcome::kUnknown && packet->type == PacketType::kPubrec &&
             !mqtt::is_error(packet->reason_code)) {
    // MQTT-2.2.1-5: the PUBREL tells the client that this packet id is unknown.
    // MQTT-4.3.3-4: after a failure code, the client expects none.
    needs_.wire.send_ack(connection, PacketType::kPubrel, packet->packet_id,
                         ReasonCode::kPacketIdentifierNotFound);
  }
  if (outcome == AckOutcome::kFinished) {
    needs_.ledger.finished(slot, origin.share, origin.kept);
    needs_.delivery.pump(slot, now);
    // The queue may have shrunk even if nothing was sent, because queued messages have expired.
    needs_.retained.room_has_grown(slot);
  }
}

bool AckFlow::take_back(SessionSlot& slot, mqtt::PacketId id, Instant now) {
  if (slot.is_durable()) {
    needs_.durable.take_back(*slot.connection, id);
    return true;
  }
  session::SendWindow& window = slot.session.window;
  const session::InFlight* entry = window.find(id);
  if (entry == nullptr || !entry->can_return()) {
    return false;
  }
  const session::OutgoingMessage outgoing = entry->outgoing();
  const std::size_t bytes_before = window.bytes();
  window.puback(id);
  needs_.probe.in_flight_changed(bytes_before, window.bytes());
  needs_.ledger.returned(slot, outgoing, true);
  needs_.delivery.pump(slot, now);
  return true;
}

void AckFlow::release(Connection& connection, const mqtt::PublishAck& pubrel) {
  const bool known = connection.slot()->session.received_qos2.erase(pubrel.packet_id);
  // MQTT-4.3.3-11; E-068 covers an unknown id. The message was authorized and forwarded when its
  // PUBLISH arrived (E-072), so nothing is left to decide here.
  needs_.wire.send_ack(connection, PacketType::kPubcomp, pubrel.packet_id,
                       known ? ReasonCode::kSuccess : ReasonCode::kPacketIdentifierNotFound);
}

}  // namespace godwit::front
