// Writes commands as protobuf.
#include <utility>

#include "base/encoding/big_endian.h"
#include "broker/records/commands/command_proto.h"
#include "proto/shard/v1/commands.pb.h"

namespace godwit::records {
namespace {

namespace pb = godwit::shard::v1;

template <class Message>
void set_owned(Message& to, const Owned& by) {
  to.set_session(by.session.value());
  to.set_epoch(by.epoch.value());
}

void set_will(pb::Will& to, Will will) {
  to.set_message(std::move(will.message));
  to.set_delay_seconds(will.delay_seconds);
}

void set_destinations(pb::Destinations& to, const Destinations& destinations) {
  for (const ShardId shard : destinations.shards) {
    to.add_shards(shard.value());
  }
  for (const NodeId node : destinations.nodes) {
    to.add_nodes(node.value());
  }
  if (destinations.retained) {
    to.set_retained_shard(destinations.retained->value());
  }
  to.set_groups(destinations.groups);
  to.set_is_ordered(destinations.is_ordered);
  to.set_is_versioned(destinations.is_versioned);
}

// Fills the protobuf command that is passed to the constructor.
class Writer {
 public:
  explicit Writer(pb::Command& to) : to_(to) {}

  void operator()(const Attach& attach) {
    pb::Attach& to = *to_.mutable_attach();
    to.set_node(attach.node.value());
    to.set_process(text_of(attach.process));
    if (attach.expiry_seconds_max) {
      to.set_expiry_seconds_max(*attach.expiry_seconds_max);
    }
  }
  void operator()(Open& open) {
    pb::Open& to = *to_.mutable_open();
    to.set_tenant(open.tenant.value());
    to.set_client_id(std::move(open.client_id));
    to.set_user_name(std::move(open.user_name));
    to.set_client_hash(open.client_hash);
    to.set_attachment(open.attachment.value());
    to.set_connection(open.connection.value());
    to.set_clean_start(open.clean_start);
    to.set_expiry_interval_seconds(open.expiry_interval_seconds);
    to.set_receive_maximum(open.receive_maximum);
    to.set_queue_messages_max(open.queue_messages_max);
    to.set_queue_bytes_max(open.queue_bytes_max);
    to.set_number(open.number);
    to.set_registered(open.registered.value());
    if (open.will) {
      set_will(*to.mutable_will(), *std::move(open.will));
    }
    if (open.by_certificate) {
      to.set_by_certificate(*open.by_certificate);
    }
    if (open.gone_user_name) {
      to.set_gone_user_name(*std::move(open.gone_user_name));
    }
    if (open.announced_address) {
      to.set_announced_address(*std::move(open.announced_address));
    }
    to.set_is_name_ignored(open.is_name_ignored);
    to.set_namesake_until(open.namesake_until.value());
    to.set_is_counted(open.choices.is_counted);
    to.set_refuses(open.choices.refuses);
    to.set_dead_letters(open.choices.dead_letters);
    to.set_takes_nothing(open.choices.takes_nothing);
    to.set_queued_qos0(static_cast<std::uint32_t>(open.choices.qos0));
    to.set_part(open.choices.part.number());
    to.set_keep_seconds(open.choices.keep_seconds);
    write_login(to, open.login);
    to.set_yields_after(open.yields_after.value());
  }
  void operator()(const Renew& renew) {
    set_owned(*to_.mutable_renew(), renew.by);
    write_login(*to_.mutable_renew(), renew.login);
  }
  void operator()(const Fenced& fenced) {
    set_owned(*to_.mutable_fenced(), fenced.by);
    to_.mutable_fenced()->set_former_epoch(fenced.former_epoch.value());
    to_.mutable_fenced()->set_said_goodbye(fenced.said_goodbye);
  }
  void operator()(const Close& close) {
    pb::Close& to = *to_.mutable_close();
    set_owned(to, close.by);
    to.set_keeps_will(close.keeps_will);
    if (close.expiry_interval_seconds) {
      to.set_expiry_interval_seconds(*close.expiry_interval_seconds);
    }
  }
  void operator()(Subscribe& subscribe) {
    set_owned(*to_.mutable_subscribe(), subscribe.by);
    for (Subscribe::One& one : subscribe.subscriptions) {
      write(*to_.mutable_subscribe()->add_subscriptions(), one);
    }
  }
  void operator()(Unsubscribe& unsubscribe) {
    set_owned(*to_.mutable_unsubscribe(), unsubscribe.by);
    for (std::string& filter : unsubscribe.filters) {
      to_.mutable_unsubscribe()->add_filters(std::move(filter));
    }
  }
  void operator()(PublishBatch& batch) { write(*to_.mutable_publish_batch(), batch); }
  void operator()(PublishSlice& slice) {
    pb::PublishSlice& to = *to_.mutable_publish_slice();
    write(*to.mutable_batch(), slice.batch);
    to.set_after(slice.after.value());
    SessionNumber before = slice.after;
    for (const SessionNumber session : slice.sessions) {
      to.add_steps(session.value() - before.value());
      before = session;
    }
    to.set_last(slice.last);
  }

  void operator()(Qos2Receive& receive) {
    pb::Qos2Receive& to = *to_.mutable_qos2_receive();
    set_owned(to, receive.by);
    to.set_packet_id(receive.packet_id.value());
    to.set_message(std::move(receive.message));
    set_destinations(*to.mutable_destinations(), receive.destinations);
  }
  void operator()(const AwaitArrival& await) {
    pb::AwaitArrival& to = *to_.mutable_await_arrival();
    set_destinations(*to.mutable_outboxes(), await.outboxes);
    to.set_session(await.session.value());
    to.set_with_all_nodes(await.with_all_nodes);
    to.set_packet_id(await.packet_id.value());
  }
  void operator()(const Qos2Release& release) {
    set_owned(*to_.mutable_qos2_release(), release.by);
    to_.mutable_qos2_release()->set_packet_id(release.packet_id.value());
  }
  void operator()(const Acks& acks) {
    set_owned(*to_.mutable_acks(), acks.by);
    Bytes packed;
    packed.reserve(acks.acks.size() * kAckBytes);
    for (const Ack& ack : acks.acks) {
      put_big_endian(packed, static_cast<std::uint64_t>(ack.kind), 1);
      put_big_endian(packed, ack.packet_id.value(), 2);
    }
    to_.mutable_acks()->set_acks(packed.data(), packed.size());
    to_.mutable_acks()->set_count_until_fenced(acks.count_until_fenced);
    auto& others = *to_.mutable_acks()->mutable_others();
    others.Reserve(static_cast<int>(3 * acks.others.size()));
    for (const auto& [by, ack] : acks.others) {
      others.Add(by.session.value());
      others.Add(by.epoch.value());
      others.Add(std::uint64_t{ack.packet_id.value()} << kAckKindBits |
                 static_cast<std::uint64_t>(ack.kind));
    }
  }
  void operator()(WillSet& set) {
    set_owned(*to_.mutable_will_set(), set.by);
    if (set.will) {
      set_will(*to_.mutable_will_set()->mutable_will(), *std::move(set.will));
    }
  }
  void operator()(const WillFire& fire) {
    pb::WillFire& to = *to_.mutable_will_fire();
    to.set_session(fire.session.value());
    to.set_will(fire.will.value());
    to.set_cancels(fire.cancels);
    set_destinations(*to.mutable_destinations(), fire.destinations);
  }
  void operator()(const OutboxDone& done) {
    pb::OutboxDone& to = *to_.mutable_outbox_done();
    if (const auto* shard = std::get_if<ShardId>(&done.destination)) {
      to.set_shard(shard->value());
    } else {
      to.set_node(std::get<NodeId>(done.destination).value());
    }
    to.set_sequence(done.sequence.value());
    to.set_parks(done.parks);
    to.set_rank(done.rank);
  }
  void operator()(const OwnerLost& lost) {
    to_.mutable_owner_lost()->set_attachment(lost.attachment.value());
  }
  void operator()(const Enrolment& enrolment) {
    to_.mutable_enrolment()->set_node(enrolment.node.value());
    to_.mutable_enrolment()->set_step(static_cast<std::uint32_t>(enrolment.step));
  }
  void operator()(RetainedBatch& batch) {
    pb::RetainedBatch& to = *to_.mutable_retained_batch();
    set_owned(to, batch.by);
    to.set_filter(std::move(batch.filter));
    to.set_messages(std::move(batch.messages));
    to.set_last(batch.last);
    to.set_number(batch.number);
    write_each(*to.mutable_read(), batch.read);
  }
  void operator()(GroupAssign& assign) {
    pb::GroupAssign& to = *to_.mutable_group_assign();
    set_owned(to, assign.by);
    to.set_packet_id(assign.packet_id.value());
    to.set_member_shard(assign.member_shard.value());
    to.set_client_id(std::move(assign.client_id));
    to.set_filter(std::move(assign.filter));
  }
  void operator()(Requeue& requeue) {
    pb::Requeue& to = *to_.mutable_requeue();
    to.set_session(requeue.session.value());
    to.set_after(requeue.after);
    to.set_mark(requeue.mark);
    to.set_message(std::move(requeue.message));
  }
  void operator()(const Purge& purge) {
    pb::Purge& to = *to_.mutable_purge();
    set_owned(to, purge.by);
    to.set_ends_session(purge.ends_session);
    to.set_before(purge.before.value());
    to.set_messages_max(purge.messages_max);
  }

 private:
  pb::Command& to_;
};

}  // namespace

void write(pb::GroupPlace& to, const GroupPlace& group) {
  to.set_id(group.id.value());
  to.set_shard(group.shard.value());
  to.set_strategy(static_cast<std::uint32_t>(group.strategy));
  to.set_further_parts(group.parts - 1U);
}

void write(pb::Cutoff& to, const Cutoff& cutoff) {
  to.set_node(cutoff.node.value());
  to.set_shard(cutoff.shard.value());
  to.set_connections(cutoff.connections.value());
  to.set_registered(cutoff.registered.value());
  to.set_given_up(cutoff.given_up);
}

void write(pb::RetainedPosition& to, const RetainedPosition& position) {
  to.set_threads(position.threads);
  to.set_thread(position.thread);
  to.set_topic(position.topic);
}

void write(pb::Subscription& to, Subscribe::One& one) {
  if (one.options.group) {
    write(*to.mutable_group(), *one.options.group);
  }
  to.set_filter(std::move(one.filter));
  to.set_qos(static_cast<std::uint32_t>(one.options.qos));
  to.set_no_local(one.options.no_local);
  to.set_retain_as_published(one.options.retain_as_published);
  to.set_all_topics_allowed(one.options.all_topics_allowed);
  to.set_identifier(one.options.identifier);
  to.set_retained_pending(one.options.retained_pending);
  write_each(*to.mutable_retained_read(), one.options.retained_read);
  to.set_is_barred(one.options.is_barred);
  to.set_when_full(static_cast<std::uint32_t>(one.options.when_full));
}

void write(pb::PublishBatch& to, PublishBatch& batch) {
  to.set_lane(text_of(batch.lane));
  to.set_first_sequence(batch.first.value());
  to.set_cutoffs_sum(batch.cutoffs_sum);
  to.set_rank(batch.rank);
  to.set_messages(std::move(batch.messages));
}

void write(pb::Command& to, Command& command) { std::visit(Writer(to), command); }

}  // namespace godwit::records
