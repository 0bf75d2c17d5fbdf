// Reads commands from protobuf.
#include <utility>

#include "base/encoding/big_endian.h"
#include "broker/records/commands/command_proto.h"
#include "proto/shard/v1/commands.pb.h"

namespace godwit::records {
namespace {

namespace pb = godwit::shard::v1;

class CommandReader {
 public:
  explicit CommandReader(FieldReader& fields) : fields_(fields) {}

  template <class Message>
  static Owned owned(const Message& from) {
    return {SessionNumber(from.session()), Epoch(from.epoch())};
  }
  static Will will(pb::Will& from) {
    return {std::move(*from.mutable_message()), from.delay_seconds()};
  }
  Destinations destinations(const pb::Destinations& from) {
    Destinations destinations;
    for (const std::uint32_t shard : from.shards()) {
      destinations.shards.push_back(fields_.narrow<ShardId>(shard));
    }
    for (const std::uint64_t node : from.nodes()) {
      destinations.nodes.emplace_back(node);
    }
    if (from.has_retained_shard()) {
      destinations.retained = fields_.narrow<ShardId>(from.retained_shard());
    }
    destinations.groups = from.groups();
    destinations.is_ordered = from.is_ordered();
    destinations.is_versioned = from.is_ordered() && from.is_versioned();
    fields_.expect(!destinations.is_ordered || destinations.retained.has_value());
    return destinations;
  }
  Command read(const pb::AwaitArrival& from) {
    return AwaitArrival{destinations(from.outboxes()), SessionNumber(from.session()),
                        fields_.narrow<mqtt::PacketId>(from.packet_id()), from.with_all_nodes()};
  }

  Command read(const pb::Attach& from) {
    Attach attach{NodeId(from.node()), fields_.lane(from.process())};
    if (from.has_expiry_seconds_max()) {
      attach.expiry_seconds_max = from.expiry_seconds_max();
    }
    return attach;
  }
  Command read(pb::Open& from) {
    Open open{.tenant = TenantId(from.tenant()),
              .client_id = std::move(*from.mutable_client_id()),
              .user_name = std::move(*from.mutable_user_name()),
              .client_hash = from.client_hash(),
              .attachment = Attachment(from.attachment()),
              .connection = ConnectionNumber(from.connection()),
              .clean_start = from.clean_start(),
              .expiry_interval_seconds = from.expiry_interval_seconds(),
              .receive_maximum = fields_.receive_maximum(from.receive_maximum()),
              .queue_messages_max = from.queue_messages_max(),
              .queue_bytes_max = from.queue_bytes_max(),
              .number = from.number(),
              .registered = Epoch(from.registered()),
              .is_name_ignored = from.is_name_ignored(),
              .namesake_until = Epoch(from.namesake_until()),
              .choices = {from.is_counted(), from.refuses(), from.dead_letters(),
                          from.takes_nothing(), to_queued_qos0(from.queued_qos0()),
                          mqtt::Part::from_number(from.part()), from.keep_seconds()},
              .login = login_in(from),
              .yields_after = Epoch(from.yields_after())};
    if (from.has_will()) {
      open.will = will(*from.mutable_will());
    }
    if (from.has_by_certificate()) {
      open.by_certificate = from.by_certificate();
    }
    if (from.has_gone_user_name()) {
      open.gone_user_name = std::move(*from.mutable_gone_user_name());
    }
    if (from.has_announced_address()) {
      open.announced_address = std::move(*from.mutable_announced_address());
    }
    return open;
  }
  Command read(const pb::Renew& from) { return Renew{owned(from), login_in(from)}; }
  Command read(const pb::Fenced& from) {
    return Fenced{owned(from), Epoch(from.former_epoch()), from.said_goodbye()};
  }
  Command read(const pb::Close& from) {
    Close close{.by = owned(from), .keeps_will = from.keeps_will()};
    if (from.has_expiry_interval_seconds()) {
      close.expiry_interval_seconds = from.expiry_interval_seconds();
    }
    return close;
  }
  Command read(pb::Subscribe& from) {
    Subscribe subscribe{.by = owned(from)};
    for (pb::Subscription& one : *from.mutable_subscriptions()) {
      subscribe.subscriptions.push_back(records::read(fields_, one));
    }
    return subscribe;
  }
  Command read(pb::Unsubscribe& from) {
    Unsubscribe unsubscribe{.by = owned(from)};
    for (std::string& filter : *from.mutable_filters()) {
      unsubscribe.filters.push_back(std::move(filter));
    }
    return unsubscribe;
  }
  Command read(pb::PublishBatch& from) { return records::read(fields_, from); }
  Command read(pb::PublishSlice& from) {
    PublishSlice slice{records::read(fields_, *from.mutable_batch()),
                       SessionNumber(from.after()),
                       {},
                       from.last()};
    SessionNumber session = slice.after;
    for (const std::uint64_t step : from.steps()) {
      fields_.expect(after(session, step) > session);
      session = slice.sessions.emplace_back(after(session, step));
    }
    return slice;
  }

  Command read(pb::Qos2Receive& from) {
    return Qos2Receive{owned(from), fields_.packet_id(from.packet_id()),
                       std::move(*from.mutable_message()), destinations(from.destinations())};
  }
  Command read(const pb::Qos2Release& from) {
    return Qos2Release{owned(from), fields_.packet_id(from.packet_id())};
  }
  Ack ack(std::uint64_t kind, std::uint64_t packet_id) {
    fields_.expect(kind >= 1 && kind <= static_cast<std::uint64_t>(AckKind::kFiltered));
    return {static_cast<AckKind>(kind), fields_.packet_id(packet_id)};
  }

  Command read(const pb::Acks& from) {
    Acks acks{.by = owned(from), .count_until_fenced = from.count_until_fenced()};
    fields_.expect(from.acks().size() % kAckBytes == 0 && from.others_size() % 3 == 0);
    BigEndianReader packed(as_bytes(from.acks()));
    acks.acks.reserve(packed.left() / kAckBytes);
    while (packed.left() >= kAckBytes) {
      const std::uint64_t kind = packed.number(1);
      acks.acks.push_back(ack(kind, packed.number(2)));
    }
    acks.others.reserve(static_cast<std::size_t>(from.others_size() / 3));
    for (int at = 0; at + 3 <= from.others_size(); at += 3) {
      const std::uint64_t both = from.others(at + 2);
      acks.others.push_back({{SessionNumber(from.others(at)), Epoch(from.others(at + 1))},
                             ack(both % (1U << kAckKindBits), both >> kAckKindBits)});
    }
    return acks;
  }
  Command read(pb::WillSet& from) {
    WillSet set{.by = owned(from)};
    if (from.has_will()) {
      set.will = will(*from.mutable_will());
    }
    return set;
  }
  Command read(const pb::WillFire& from) {
    return WillFire{SessionNumber(from.session()), WillNumber(from.will()),
                    destinations(from.destinations()), from.cancels()};
  }
  Command read(const pb::OutboxDone& from) {
    OutboxDone done{
        .sequence = LaneSequence(from.sequence()), .parks = from.parks(), .rank = from.rank()};
    if (from.has_shard()) {
      done.destination = fields_.narrow<ShardId>(from.shard());
    } else {
      fields_.expect(from.has_node() && !done.parks);
      done.destination = NodeId(from.node());
    }
    return done;
  }
  Command read(const pb::OwnerLost& from) { return OwnerLost{Attachment(from.attachment())}; }
  Command read(const pb::Enrolment& from) {
    fields_.expect(from.step() <= static_cast<std::uint32_t>(Enrolment::Step::kDischarge));
    return Enrolment{NodeId(from.node()), static_cast<Enrolment::Step>(from.step())};
  }
  Command read(pb::RetainedBatch& from) {
    return RetainedBatch{owned(from),
                         std::move(*from.mutable_filter()),
                         std::move(*from.mutable_messages()),
                         from.last(),
                         from.number(),
                         read_each(fields_, *from.mutable_read())};
  }
  Command read(pb::GroupAssign& from) {
    return GroupAssign{owned(from), fields_.packet_id(from.packet_id()),
                       fields_.narrow<ShardId>(from.member_shard()),
                       std::move(*from.mutable_client_id()), std::move(*from.mutable_filter())};
  }
  Command read(pb::Requeue& from) {
    return Requeue{SessionNumber(from.session()), from.after(), from.mark(),
                   std::move(*from.mutable_message())};
  }
  Command read(const pb::Purge& from) {
    return Purge{owned(from), from.ends_session(), QueueSequence(from.before()),
                 from.messages_max()};
  }

 private:
  FieldReader& fields_;
};

}  // namespace

GroupPlace read(FieldReader& fields, const pb::GroupPlace& from) {
  fields.expect(from.strategy() <= static_cast<std::uint32_t>(mqtt::kShareStrategyLast));
  fields.expect(from.further_parts() < mqtt::kPartsMax);
  return {GroupId(from.id()), fields.narrow<ShardId>(from.shard()),
          static_cast<mqtt::ShareStrategy>(from.strategy()),
          static_cast<std::uint8_t>(from.further_parts() + 1)};
}

Cutoff read(FieldReader& fields, const pb::Cutoff& from) {
  return {NodeId(from.node()), fields.narrow<ShardId>(from.shard()), Epoch(from.connections()),
          Epoch(from.registered()), from.given_up()};
}

RetainedPosition read(FieldReader& fields, pb::RetainedPosition& from) {
  fields.expect(from.threads() != 0 && from.threads() <= UINT16_MAX && from.thread() <= UINT16_MAX);
  return {static_cast<std::uint16_t>(from.threads()), static_cast<std::uint16_t>(from.thread()),
          std::move(*from.mutable_topic())};
}

Subscribe::One read(FieldReader& fields, pb::Subscription& from) {
  return {std::move(*from.mutable_filter()),
          {.qos = fields.qos(from.qos()),
           .no_local = from.no_local(),
           .retain_as_published = from.retain_as_published(),
           .all_topics_allowed = from.all_topics_allowed(),
           .identifier = from.identifier(),
           .retained_pending = from.retained_pending(),
           .retained_since = {},
           .group = from.has_group() ? std::optional(read(fields, from.group())) : std::nullopt,
           .retained_read = read_each(fields, *from.mutable_retained_read()),
           .is_barred = from.is_barred(),
           .when_full = to_when_full(from.when_full())}};
}

PublishBatch read(FieldReader& fields, pb::PublishBatch& from) {
  return {fields.lane(from.lane()), LaneSequence(from.first_sequence()),
          std::move(*from.mutable_messages()), from.cutoffs_sum(), from.rank()};
}

std::optional<Command> read(FieldReader& fields, pb::Command& from) {
  CommandReader reader(fields);
  switch (from.command_case()) {
    case pb::Command::kAttach:
      return reader.read(from.attach());
    case pb::Command::kOpen:
      return reader.read(*from.mutable_open());
    case pb::Command::kFenced:
      return reader.read(from.fenced());
    case pb::Command::kClose:
      return reader.read(from.close());
    case pb::Command::kSubscribe:
      return reader.read(*from.mutable_subscribe());
    case pb::Command::kUnsubscribe:
      return reader.read(*from.mutable_unsubscribe());
    case pb::Command::kPublishBatch:
      return reader.read(*from.mutable_publish_batch());
    case pb::Command::kQos2Receive:
      return reader.read(*from.mutable_qos2_receive());
    case pb::Command::kQos2Release:
      return reader.read(from.qos2_release());
    case pb::Command::kAcks:
      return reader.read(from.acks());
    case pb::Command::kWillSet:
      return reader.read(*from.mutable_will_set());
    case pb::Command::kWillFire:
      return reader.read(from.will_fire());
    case pb::Command::kOutboxDone:
      return reader.read(from.outbox_done());
    case pb::Command::kOwnerLost:
      return reader.read(from.owner_lost());
    case pb::Command::kEnrolment:
      return reader.read(from.enrolment());
    case pb::Command::kRetainedBatch:
      return reader.read(*from.mutable_retained_batch());
    case pb::Command::kAwaitArrival:
      return reader.read(from.await_arrival());
    case pb::Command::kGroupAssign:
      return reader.read(*from.mutable_group_assign());
    case pb::Command::kRenew:
      return reader.read(from.renew());
    case pb::Command::kRequeue:
      return reader.read(*from.mutable_requeue());
    case pb::Command::kPurge:
      return reader.read(from.purge());
    case pb::Command::kPublishSlice:
      return reader.read(*from.mutable_publish_slice());
    case pb::Command::COMMAND_NOT_SET:
      return std::nullopt;
  }
  return std::nullopt;
}

}  // namespace godwit::records
