#include "broker/front/fanout/wills.h"

#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/shards/message_bytes.h"
#include "broker/records/commands/dead_letter.h"

namespace godwit::front {

namespace {

PublishSource source_of(const records::MessageRecord& will, Instant now) {
  return {.tenant = will.tenant,
          .publisher_hash = static_cast<std::uint32_t>(will.publisher),
          .received = now};
}

// P-22: until its PUBCOMP, a QoS 2 message may be on its way through the shard of the session. A
// will at that QoS then has to take the same way.
bool may_overtake(const SessionSlot& slot) {
  const InShard& its = *slot.in_shard;
  return slot.is_durable() && its.will->message->qos() == mqtt::Qos::kExactlyOnce &&
         slot.session.received_qos2.size() + its.unanswered.size() > 0;
}

}  // namespace

Wills::Wills(const Needs& needs, MetricSheet& metrics)
    : needs_(needs),
      delayed_published_(metrics.add({MetricKind::kCounter, "godwit_delayed_published_total",
                                      "Delayed messages that were due, and published."})),
      delayed_denied_(
          metrics.add({MetricKind::kCounter, "godwit_delayed_denied_total",
                       "Delayed messages whose sender had lost the right when they were due."})) {}

// E-021: a will is authorized again, because users, bans and rules may have changed since CONNECT.
bool Wills::is_allowed(const Author& author, const mqtt::Publish& will, Instant now) {
  const std::string_view user = author.subject.principal.user_name.view();
  const access::Logins* logins = needs_.settings.logins;
  const access::Bans* bans = needs_.settings.bans.get();
  const access::SessionOwner owner{.user_name = user,
                                   .by_certificate = !author.by_password,
                                   .has_grant = !author.subject.principal.grant.empty()};
  const bool is_out = (logins != nullptr && logins->is_removed(owner)) ||
                      (bans != nullptr && bans->find({author.subject.client_id, user, {}}, now));
  const tenancy::Tenant* tenant =
      needs_.settings.tenants == nullptr
          ? nullptr
          : needs_.settings.tenants->find(mqtt::tenant_of(author.subject.client_id));
  access::Subject subject = author.subject;
  subject.has_no_tenant = subject.has_no_tenant ||
                          (needs_.settings.tenants == nullptr && !needs_.policy.names_tenants());
  return !is_out && (tenant == nullptr || tenant->state < tenancy::State::kRemoving) &&
         needs_.policy.authorize(subject, access::Request::to_publish(will.qos, will.retain),
                                 will.topic);
}

void Wills::match(const records::WillToMatch& will, Instant now) {
  const records::MessageRecord record = read_record(will.record);
  const WayWaits::Write write{record.tenant, record.topic, will.shard};
  if (!record.retain || needs_.way_waits.may_route(write)) {
    route(will, now);
  } else {
    needs_.way_waits.wait(write, [this, will] { route(will, needs_.turn_time); });
  }
}

void Wills::route(const records::WillToMatch& will, Instant now) {
  const records::MessageRecord record = read_record(will.record);
  const mqtt::Publish publish = to_publish(record, std::chrono::milliseconds(0));
  const access::Principal principal{record.tenant, will.user_name, will.grant};
  records::WillFire fire{.session = will.session, .will = will.will};
  if (records::is_dead_letter(will)) {
    if (!will.is_dropped) {
      needs_.probe.show({}, publish);
      fire.destinations = needs_.fanout.destinations(publish, source_of(record, now));
    }
  } else if (will.delayed != records::Delayed::kNo) {
    // It was acknowledged, so no limit drops it.
    const bool may_go = will.delayed == records::Delayed::kByBroker ||
                        is_allowed({{principal, will.client_id}, will.by_password}, publish, now);
    (may_go ? delayed_published_ : delayed_denied_).increment();
    if (may_go) {
      needs_.probe.show(will.client_id, publish);
      fire.destinations = needs_.fanout.destinations(publish, source_of(record, now));
    }
  } else if (needs_.acceptance.verdict({Acceptance::From::kWill, record.tenant, publish}, now) !=
             Verdict::kAccept) {
    needs_.probe.message_dropped(DropReason::kQueueFull);
  } else if (!are_all_out_ &&
             !is_allowed({{principal, will.client_id}, will.by_password}, publish, now)) {
    needs_.probe.denied(DeniedAction::kWill);
  } else if (!are_all_out_) {
    needs_.probe.will_published();
    needs_.probe.show(will.client_id, publish);
    fire.destinations = needs_.fanout.destinations(publish, source_of(record, now));
  }
  if (planted(Mutant::kWillsMatchNobody)) {
    fire.destinations = {};
  }
  const ShardWaiter waiter =
      publish.retain ? needs_.shards.until_stored({}, now, fire.destinations.is_versioned)
                     : ShardWaiter();
  needs_.link.request(will.shard, std::move(fire), waiter);
}

void Wills::publish_at_stop(std::span<const records::WillToMatch> waiting, Instant now) {
  are_all_out_ = needs_.settings.shards.is_in_memory;
  if (are_all_out_) {  // The wills pass the queues, also those that take QoS 0.
    needs_.sessions.for_each([](SessionSlot& slot) {
      if (slot.in_shard != nullptr) {
        slot.in_shard->queued_qos0 = {};
      }
    });
  }
  needs_.sessions.for_each([&](SessionSlot& slot) {
    const InShard* its = slot.in_shard.get();
    if (its == nullptr || !its->will || !its->keeps_will) {
      return;
    }
    // A session that outlives the process keeps its will delay (MQTT-3.1.3-9).
    const bool is_delayed = its->will->delay_seconds != 0 && slot.session.is_persistent();
    if ((!is_delayed && !may_overtake(slot)) || needs_.settings.shards.is_in_memory) {
      const mqtt::Message& will = *its->will->message;
      publish_at_stop({slot.session.subject(), !slot.session.by_certificate},
                      mqtt::to_publish(will, will.received()),
                      {.tenant = slot.session.key.tenant, .publisher = &slot, .received = now});
    }
  });
  for (const records::WillToMatch& will : waiting) {
    const records::MessageRecord record = read_record(will.record);
    const access::Principal principal{record.tenant, will.user_name, will.grant};
    publish_at_stop({{principal, will.client_id}, will.by_password},
                    to_publish(record, std::chrono::milliseconds(0)), source_of(record, now));
  }
}

void Wills::publish_at_stop(const Author& author, mqtt::Publish publish, PublishSource source) {
  if (!is_allowed(author, publish, source.received)) {
    needs_.probe.denied(DeniedAction::kWill);
    return;
  }
  // E-023: queues in memory end with the process. At QoS 0 the will passes them, and so it reaches
  // the connected clients of persistent sessions too.
  if (needs_.settings.shards.is_in_memory) {
    publish.qos = mqtt::Qos::kAtMostOnce;
    needs_.probe.will_published();  // With a disk, `match` counts the will.
  }
  source.is_in_shards = true;
  needs_.fanout.distribute(publish, source);
}

}  // namespace godwit::front
