// Encodes and decodes the rows of sessions and of their wills.
#include "broker/records/commands/command_proto.h"
#include "broker/records/protobuf/proto_bytes.h"
#include "broker/records/rows/row_codec.h"
#include "proto/shard/v1/rows.pb.h"

namespace godwit::records {
namespace {

namespace pb = godwit::shard::v1;

void write_will(pb::WillRow& to, const WillRow& will) {
  to.set_number(will.number.value());
  to.set_message(will.will.message);
  to.set_delay_seconds(will.will.delay_seconds);
}

WillRow will_of(pb::WillRow& from) {
  return {WillNumber(from.number()), {std::move(*from.mutable_message()), from.delay_seconds()}};
}

template <class Row>
void write_presence(Row& to, const Presence& presence) {
  if (presence.serial != 0) {
    to.mutable_presence()->set_serial(presence.serial);
    to.mutable_presence()->set_address(presence.address);
  }
}

Presence presence_of(const pb::Presence& from) {
  return from.serial() == 0 ? Presence() : Presence{from.serial(), from.address()};
}

template <class Row>
void write_grant(Row& to, const access::Grant& grant) {
  if (!grant.empty()) {
    to.set_grant(std::string(grant.encoded()));
  }
}

void write_former(pb::Former& to, const Former& former) {
  to.set_epoch(former.epoch.value());
  to.set_attachment(former.attachment.value());
  to.set_connection(former.connection.value());
  if (former.will) {
    write_will(*to.mutable_will(), *former.will);
  }
  write_presence(to, former.presence);
  to.set_user_name(former.user_name);
  write_grant(to, former.grant);
}

void write_choices(pb::SessionRow& to, const SessionRow& row) {
  to.set_is_counted(row.is_counted);
  to.set_refuses(row.refuses);
  to.set_dead_letters(row.dead_letters);
  to.set_is_full(row.is_full);
  to.set_is_stalled(row.is_stalled);
  to.set_dead_lettered(row.dead_lettered);
  to.set_dropped(row.dropped);
  to.set_rejected(row.rejected);
  to.set_requeued(row.requeued);
  to.set_queued_qos0(static_cast<std::uint32_t>(row.queued_qos0));
  to.set_qos0_taken(row.qos0_taken);
  to.set_qos0_dropped(row.qos0_dropped);
  to.set_filtered(row.filtered);
  to.set_part(row.part.number());
  to.set_least_parts(row.least_parts);
  to.set_keep_seconds(row.history.keep_seconds);
  to.set_oldest_ms(to_milliseconds(row.history.oldest));
  to.set_trimmed_ms(to_milliseconds(row.history.trimmed));
  to.set_restored_ms(to_milliseconds(row.history.restored));
  to.set_indexed_from(row.history.indexed_from);
  to.set_indexed_until(row.history.indexed_until);
}

void read_choices(const pb::SessionRow& from, SessionRow& row) {
  row.is_counted = from.is_counted();
  row.refuses = from.refuses();
  row.dead_letters = from.dead_letters();
  row.is_full = from.is_full();
  row.is_stalled = from.is_stalled();
  row.dead_lettered = from.dead_lettered();
  row.dropped = from.dropped();
  row.rejected = from.rejected();
  row.requeued = from.requeued();
  row.queued_qos0 = to_queued_qos0(from.queued_qos0());
  row.qos0_taken = from.qos0_taken();
  row.qos0_dropped = from.qos0_dropped();
  row.filtered = from.filtered();
  row.part = mqtt::Part::from_number(from.part());
  row.least_parts = static_cast<std::uint8_t>(from.least_parts());
  row.history = {from_milliseconds(from.oldest_ms()),
                 from_milliseconds(from.trimmed_ms()),
                 from_milliseconds(from.restored_ms()),
                 from.keep_seconds(),
                 from.indexed_from(),
                 from.indexed_until()};
}

}  // namespace

Bytes encode(const SessionRow& row) {
  pb::SessionRow to;
  to.set_tenant(row.tenant.value());
  to.set_client_id(row.client_id);
  to.set_user_name(row.user_name);
  to.set_client_hash(row.client_hash);
  to.set_epoch(row.epoch.value());
  to.set_attachment(row.attachment.value());
  to.set_connection(row.connection.value());
  for (const Former& former : row.formers) {
    write_former(*to.add_formers(), former);
  }
  to.set_expiry_interval_seconds(row.expiry_interval_seconds);
  if (row.expires) {
    to.set_expires_ms(to_milliseconds(*row.expires));
  }
  to.set_receive_maximum(row.receive_maximum);
  to.set_queue_messages_max(row.queue_messages_max);
  to.set_queue_bytes_max(row.queue_bytes_max);
  if (row.will) {
    write_will(*to.mutable_will(), *row.will);
  }
  to.set_next_sequence(row.next_sequence.value());
  to.set_head_page(row.head_page.value());
  to.set_head_sequence(row.head_sequence.value());
  to.set_queued_messages(row.queued_messages);
  to.set_queued_bytes(row.queued_bytes);
  to.set_last_packet_id(row.last_packet_id.value());
  to.set_dropped_messages(row.dropped_messages);
  to.set_last_received(row.last_received);
  to.set_ended(row.ended);
  to.set_session_present(row.session_present);
  to.set_is_crowded(row.is_crowded);
  to.set_has_clean_routes(row.has_clean_routes);
  to.set_straight_queued(row.straight.queued);
  to.set_straight_due_ms(to_milliseconds(row.straight.due));
  to.set_is_straight_full(row.straight.is_full);
  to.set_retained_taken(row.retained_taken);
  to.set_asked_before(row.asked_before.value());
  to.set_is_name_ignored(row.is_name_ignored);
  write_presence(to, row.presence);
  write_choices(to, row);
  write_login(to, row.login);
  if (row.by_certificate) {
    to.set_by_certificate(*row.by_certificate);
  }
  if (row.absent_since) {
    to.set_absent_since_ms(to_milliseconds(*row.absent_since));
  }
  for (const LiveTopic& topic : row.live_topics) {
    pb::LiveTopic& one = *to.add_live_topics();
    one.set_hash(topic.hash);
    one.set_version(topic.version);
    one.set_sequence(topic.sequence.value());
  }
  return bytes_of(to);
}

Result<SessionRow, RecordError> decode_session(ByteView bytes) {
  auto from = parse<pb::SessionRow>(bytes);
  if (!from || !fits_u16(from->receive_maximum()) || !fits_u16(from->last_packet_id())) {
    return fail(RecordError::kMalformed);
  }
  SessionRow row{
      .tenant = TenantId(from->tenant()),
      .client_id = std::move(*from->mutable_client_id()),
      .user_name = std::move(*from->mutable_user_name()),
      .client_hash = from->client_hash(),
      .epoch = Epoch(from->epoch()),
      .attachment = Attachment(from->attachment()),
      .connection = ConnectionNumber(from->connection()),
      .expiry_interval_seconds = from->expiry_interval_seconds(),
      .receive_maximum = static_cast<std::uint16_t>(from->receive_maximum()),
      .queue_messages_max = from->queue_messages_max(),
      .queue_bytes_max = from->queue_bytes_max(),
      .next_sequence = QueueSequence(from->next_sequence()),
      .head_page = QueueSequence(from->head_page()),
      .head_sequence = QueueSequence(from->head_sequence()),
      .queued_messages = from->queued_messages(),
      .queued_bytes = from->queued_bytes(),
      .last_packet_id = mqtt::PacketId(static_cast<std::uint16_t>(from->last_packet_id())),
      .last_received = from->last_received(),
      .dropped_messages = from->dropped_messages(),
      .ended = from->ended(),
      .session_present = from->session_present(),
      .is_crowded = from->is_crowded(),
      .has_clean_routes = from->has_clean_routes(),
      .live_topics = {},
      .retained_taken = from->retained_taken(),
      .asked_before = QueueSequence(from->asked_before()),
      .straight = {from_milliseconds(from->straight_due_ms()), from->straight_queued(),
                   from->is_straight_full()}};
  for (pb::Former& former : *from->mutable_formers()) {
    row.formers.push_back({.epoch = Epoch(former.epoch()),
                           .attachment = Attachment(former.attachment()),
                           .connection = ConnectionNumber(former.connection()),
                           .will = {},
                           .presence = presence_of(former.presence()),
                           .user_name = former.user_name(),
                           .grant = access::Grant::decode(former.grant())});
    if (former.has_will()) {
      row.formers.back().will = will_of(*former.mutable_will());
    }
  }
  for (const pb::LiveTopic& topic : from->live_topics()) {
    row.live_topics.push_back({topic.hash(), QueueSequence(topic.sequence()), topic.version()});
  }
  if (from->has_expires_ms()) {
    row.expires = from_milliseconds(from->expires_ms());
  }
  row.is_name_ignored = from->is_name_ignored();
  row.presence = presence_of(from->presence());
  read_choices(*from, row);
  row.login = login_in(*from);
  if (from->has_by_certificate()) {
    row.by_certificate = from->by_certificate();
  }
  if (from->has_absent_since_ms()) {
    row.absent_since = from_milliseconds(from->absent_since_ms());
  }
  if (from->has_will()) {
    row.will = will_of(*from->mutable_will());
  }
  return row;
}

Bytes encode(const DueWillRow& row) {
  pb::DueWillRow to;
  to.set_session(row.session.value());
  to.set_message(row.message);
  to.set_due_ms(to_milliseconds(row.due));
  to.set_client_id(row.client_id);
  to.set_user_name(row.user_name);
  to.set_tenant(row.tenant.value());
  to.set_places(row.places);
  if (row.receipt_from) {
    to.set_receipt_from(row.receipt_from->value());
  }
  to.set_by_password(row.by_password);
  to.set_delayed(static_cast<std::uint32_t>(row.delayed));
  write_grant(to, row.grant);
  return bytes_of(to);
}

Result<DueWillRow, RecordError> decode_due_will(ByteView bytes) {
  auto from = parse<pb::DueWillRow>(bytes);
  if (!from) {
    return fail(from.error());
  }
  const ShardId receipt_from(static_cast<std::uint16_t>(from->receipt_from()));
  return DueWillRow{SessionNumber(from->session()),
                    std::move(*from->mutable_message()),
                    from_milliseconds(from->due_ms()),
                    std::move(*from->mutable_client_id()),
                    std::move(*from->mutable_user_name()),
                    TenantId(from->tenant()),
                    from->places(),
                    from->by_password(),
                    access::Grant::decode(from->grant()),
                    from->has_receipt_from() ? std::optional(receipt_from) : std::nullopt,
                    to_delayed(from->delayed())};
}

}  // namespace godwit::records
