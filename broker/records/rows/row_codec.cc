// Encodes and decodes the rows that are stored as protobuf, except those in session_rows.cc.
#include "broker/records/rows/row_codec.h"

#include <algorithm>
#include <cstring>

#include "broker/records/commands/command_proto.h"
#include "broker/records/protobuf/proto_bytes.h"
#include "proto/shard/v1/rows.pb.h"

namespace godwit::records {

namespace pb = godwit::shard::v1;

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
