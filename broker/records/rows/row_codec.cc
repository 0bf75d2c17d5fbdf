// Encodes and decodes the rows that are stored as protobuf.
#include "broker/records/rows/row_codec.h"

#include <algorithm>
#include <cstring>

#include "broker/records/commands/command_proto.h"
#include "broker/records/protobuf/proto_bytes.h"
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
  row.history = {from_milliseconds(from.oldest_ms()), from_milliseconds(from.trimmed_ms()),
                 from.keep_seconds(), from.indexed_from(), from.indexed_until()};
}

bool fits_u16(std::uint64_t value) { return value <= UINT16_MAX; }

}  // namespace

Bytes encode(const ShardRow& row) {
  pb::ShardRow to;
  to.set_time_ms(to_milliseconds(row.time));
  to.set_last_session(row.last_session.value());
  to.set_last_block(row.last_block.value());
  to.set_last_will(row.last_will.value());
  to.set_last_epoch(row.last_epoch.value());
  to.set_applied(row.applied);
  to.set_last_serial(row.last_serial);
  to.set_last_version(row.last_version);
  to.set_is_level_4(row.is_level_4);
  for (const Superseded& one : row.superseded) {
    pb::Superseded& its = *to.add_superseded();
    its.set_topic(one.topic);
    its.set_writer(one.last.writer);
    its.set_number(one.last.number);
    its.set_since_ms(to_milliseconds(one.since));
  }
  return bytes_of(to);
}

Result<ShardRow, RecordError> decode_shard(ByteView bytes) {
  const auto from = parse<pb::ShardRow>(bytes);
  if (!from) {
    return fail(from.error());
  }
  ShardRow row{from_milliseconds(from->time_ms()),
               SessionNumber(from->last_session()),
               BlockNumber(from->last_block()),
               WillNumber(from->last_will()),
               Epoch(from->last_epoch()),
               from->applied(),
               from->last_serial(),
               from->last_version(),
               {},
               from->is_level_4()};
  for (const pb::Superseded& one : from->superseded()) {
    row.superseded.push_back(
        {one.topic(), {one.writer(), one.number()}, from_milliseconds(one.since_ms())});
  }
  return row;
}

Bytes encode(const AttachmentRow& row) {
  pb::AttachmentRow to;
  to.set_node(row.node.value());
  to.set_process(row.process.bytes.data(), row.process.bytes.size());
  to.set_first_message(row.first_message.value());
  return bytes_of(to);
}

Result<AttachmentRow, RecordError> decode_attachment(ByteView bytes) {
  const auto from = parse<pb::AttachmentRow>(bytes);
  AttachmentRow row;
  if (!from || from->process().size() != row.process.bytes.size()) {
    return fail(RecordError::kMalformed);
  }
  row.node = NodeId(from->node());
  std::memcpy(row.process.bytes.data(), from->process().data(), row.process.bytes.size());
  row.first_message = LaneSequence(from->first_message());
  return row;
}

Bytes encode(const LaneRow& row) {
  pb::LaneRow to;
  to.set_last_sequence(row.last.value());
  to.set_node(row.node.value());
  to.set_used_ms(to_milliseconds(row.used));
  to.set_opened(row.opened);
  to.set_served(row.served.value());
  to.set_last_extended(row.last_extended.value());
  to.set_is_enrolled(row.is_enrolled);
  to.set_is_witness(row.witnessing != Witnessing::kNo);
  to.set_is_dismissed(row.witnessing == Witnessing::kDismissed);
  return bytes_of(to);
}

Result<LaneRow, RecordError> decode_lane(ByteView bytes) {
  const auto from = parse<pb::LaneRow>(bytes);
  if (!from) {
    return fail(from.error());
  }
  const auto as_witness = from->is_dismissed() ? Witnessing::kDismissed : Witnessing::kAppointed;
  return LaneRow{LaneSequence(from->last_sequence()),
                 NodeId(from->node()),
                 from_milliseconds(from->used_ms()),
                 from->opened(),
                 SessionNumber(from->served()),
                 from->is_enrolled(),
                 from->is_witness() ? as_witness : Witnessing::kNo,
                 LaneSequence(from->last_extended())};
}

Bytes encode(const Cutoff& row) {
  pb::Cutoff to;
  write(to, row);
  return bytes_of(to);
}

Result<Cutoff, RecordError> decode_cutoff(ByteView bytes) {
  const auto from = parse<pb::Cutoff>(bytes);
  if (!from || !fits_u16(from->shard())) {
    return fail(RecordError::kMalformed);
  }
  FieldReader fields;
  return read(fields, *from);
}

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

Bytes encode(const SubscriptionRecord& row) {
  pb::SubscriptionRow to;
  to.set_qos(static_cast<std::uint32_t>(row.qos));
  to.set_no_local(row.no_local);
  to.set_retain_as_published(row.retain_as_published);
  to.set_all_topics_allowed(row.all_topics_allowed);
  to.set_identifier(row.identifier);
  to.set_retained_pending(row.retained_pending);
  to.set_retained_since(row.retained_since.value());
  write_each(*to.mutable_retained_read(), row.retained_read);
  if (row.group) {
    write(*to.mutable_group(), *row.group);
  }
  to.set_is_barred(row.is_barred);
  to.set_when_full(static_cast<std::uint32_t>(row.when_full));
  return bytes_of(to);
}

Result<SubscriptionRecord, RecordError> decode_subscription(ByteView bytes) {
  auto from = parse<pb::SubscriptionRow>(bytes);
  if (!from || from->qos() > 2) {
    return fail(RecordError::kMalformed);
  }
  FieldReader fields;
  const auto group = from->has_group() ? std::optional(read(fields, from->group())) : std::nullopt;
  auto retained_read = read_each(fields, *from->mutable_retained_read());
  if (!fields.ok()) {
    return fail(RecordError::kMalformed);
  }
  return SubscriptionRecord{.qos = static_cast<mqtt::Qos>(from->qos()),
                            .no_local = from->no_local(),
                            .retain_as_published = from->retain_as_published(),
                            .all_topics_allowed = from->all_topics_allowed(),
                            .identifier = from->identifier(),
                            .retained_pending = from->retained_pending(),
                            .retained_since = QueueSequence(from->retained_since()),
                            .group = group,
                            .retained_read = std::move(retained_read),
                            .is_barred = from->is_barred(),
                            .when_full = to_when_full(from->when_full())};
}

Bytes encode(const MemberRow& row) {
  pb::MemberRow to;
  to.set_shard(row.shard.value());
  to.set_filter(row.filter);
  to.set_connected(row.connected);
  to.set_window(row.window);
  to.set_given(row.given);
  to.set_queue_messages_max(row.queue_messages_max);
  to.set_queue_bytes_max(row.queue_bytes_max);
  to.set_turn(row.turn.value());
  to.set_further_parts(row.parts - 1U);
  to.set_refuses(row.refuses);
  to.set_strategy(static_cast<std::uint32_t>(row.strategy));
  return bytes_of(to);
}

Result<MemberRow, RecordError> decode_member(ByteView bytes) {
  auto from = parse<pb::MemberRow>(bytes);
  if (!from || !fits_u16(from->shard()) || !fits_u16(from->window()) ||
      from->further_parts() >= mqtt::kPartsMax ||
      from->strategy() > static_cast<std::uint32_t>(mqtt::kShareStrategyLast)) {
    return fail(RecordError::kMalformed);
  }
  return MemberRow{.shard = ShardId(static_cast<std::uint16_t>(from->shard())),
                   .filter = std::move(*from->mutable_filter()),
                   .connected = from->connected(),
                   .window = static_cast<std::uint16_t>(from->window()),
                   .given = from->given(),
                   .turn = QueueSequence(from->turn()),
                   .strategy = static_cast<mqtt::ShareStrategy>(from->strategy()),
                   .queue_messages_max = from->queue_messages_max(),
                   .queue_bytes_max = from->queue_bytes_max(),
                   .parts = static_cast<std::uint8_t>(from->further_parts() + 1),
                   .refuses = from->refuses()};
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

Bytes encode(const OutboxRow& row) {
  pb::OutboxRow to;
  to.set_message(row.message);
  to.set_session(row.session.value());
  to.set_packet_id(row.packet_id.value());
  to.set_time_ms(to_milliseconds(row.time));
  to.set_will(row.will.value());
  to.set_is_parked(row.is_parked);
  to.set_rank(row.rank);
  if (row.origin) {
    to.set_origin_shard(row.origin->value());
  }
  return bytes_of(to);
}

Result<OutboxRow, RecordError> decode_outbox(ByteView bytes) {
  auto from = parse<pb::OutboxRow>(bytes);
  if (!from || !fits_u16(from->packet_id()) || !fits_u16(from->origin_shard())) {
    return fail(RecordError::kMalformed);
  }
  const ShardId origin(static_cast<std::uint16_t>(from->origin_shard()));
  return OutboxRow{std::move(*from->mutable_message()),
                   SessionNumber(from->session()),
                   mqtt::PacketId(static_cast<std::uint16_t>(from->packet_id())),
                   from_milliseconds(from->time_ms()),
                   WillNumber(from->will()),
                   from->has_origin_shard() ? std::optional(origin) : std::nullopt,
                   from->is_parked(),
                   from->rank()};
}

Bytes encode(const Qos2Row& row) {
  pb::Qos2Row to;
  to.set_waiting(row.waiting);
  to.set_released(row.released);
  return bytes_of(to);
}

Result<Qos2Row, RecordError> decode_qos2(ByteView bytes) {
  const auto from = parse<pb::Qos2Row>(bytes);
  if (!from) {
    return fail(from.error());
  }
  return Qos2Row{from->waiting(), from->released()};
}

}  // namespace godwit::records
