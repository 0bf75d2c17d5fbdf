#include "broker/front/packets/publish_order.h"

#include <functional>
#include <string_view>
#include <utility>

#include "base/encoding/big_endian.h"
#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"
#include "broker/front/state/session_table.h"
#include "broker/records/message_record.h"

namespace godwit::front {
namespace {

constexpr std::size_t kOrderTableSize = 8'192;
// While a shard is down, a wait for copies is given up after this time. It may be for that shard,
// and would hold back the acknowledgements and takeovers of other clients.
constexpr Duration kArrivalPatience = std::chrono::seconds(5);

mqtt::Qos qos_of(const mqtt::Frame& frame) {
  return static_cast<mqtt::Qos>((frame.flags >> 1U) & 3U);
}

bool has_open_exchange(const SessionSlot& slot) {
  return slot.session.received_qos2.size() > 0 || slot.in_shard->unanswered.size() > 0;
}

struct PublishWay {
  std::string_view topic;
  bool ordered = false;
};

// Most packets need not be decoded for this. PublishFlow refuses a malformed one.
PublishWay way_of(const Connection& connection, const mqtt::Frame& frame,
                  const FrontSettings& settings) {
  BigEndianReader body(frame.body);
  const std::string_view topic = as_text(body.run(body.number(2)));
  if (!topic.empty() && !has_retain_flag(frame)) {
    return {topic};
  }
  const auto publish = peek_publish(connection, frame, settings.limits.codec);
  if (!publish) {
    return {};
  }
  return {publish->topic.text(), is_ordered(*publish, settings.shards)};
}

// A resent PUBLISH may come before the PUBREL that shows an exchange of an earlier connection.
bool has_no_exchange(const SessionSlot& slot, const mqtt::Frame& frame) {
  constexpr unsigned kDupFlag = 0x08;
  return !has_open_exchange(slot) &&
         (slot.in_shard->arrived_before != 0 || (frame.flags & kDupFlag) == 0);
}

}  // namespace

// Publishes are noted at every feature level, because the level may rise while they are in transit.
bool PublishOrder::holds_publish(Connection& connection, const mqtt::Frame& frame, Instant now) {
  if (planted(Mutant::kChangesWayAtOnce)) {
    return false;
  }
  const PublishWay way = way_of(connection, frame, needs_.settings);
  const std::size_t hash = std::hash<std::string_view>()(way.topic) + connection.id.index.value();
  const mqtt::Qos qos = qos_of(frame);
  connection.waits_for_shards = true;  // A wait may end within this call.
  bool waits = true;
  if (way.ordered && needs_.ordered.is_full()) {
    without_room_.push_back(connection.id);
  } else if ((way.ordered && needs_.qos0_queues.holds(connection.id, way.topic)) ||
             waits_for_other_qos(connection, frame, hash, now)) {
    rare_branch<"a retained value waits for one at another QoS">();
  } else if (qos == mqtt::Qos::kExactlyOnce) {
    if (has_no_exchange(*connection.slot(), frame)) {
      connection.slot()->in_shard->arrived_before = count_ + 1;
    }
    waits = waits_for_exchanges(connection, last_of(Table::kExactlyOnce, hash), way.ordered, now);
    if (way.ordered && !waits) {
      last_exchange_of(connection).ordered = count_;
    }
  } else if (qos == mqtt::Qos::kAtLeastOnce) {
    Last& last = last_of(Table::kAtLeastOnce, hash);
    waits = waits_for_acks(connection, way.ordered ? last.direct : last.ordered);
    if (!waits) {
      (way.ordered ? last.ordered : last.direct) = needs_.pending_acks.next_number();
    }
  } else {
    // This RETAIN message is kept after the client's earlier ones, so it must not arrive before
    // them.
    waits = waits_for_acks(connection, last_of(Table::kAtLeastOnce, hash).ordered);
    if (!waits && needs_.link.is_clustered() && !needs_.settings.shards.has_versions) {
      last_of(Table::kExactlyOnce, hash).unstamped = ++count_;
    }
  }
  connection.waits_for_shards = connection.waits_for_shards && waits;
  return waits;
}

// The standard lets messages at different QoS overtake each other, but the older value would be
// kept.
bool PublishOrder::waits_for_other_qos(const Connection& connection, const mqtt::Frame& frame,
                                       std::size_t hash, Instant now) {
  if (!has_retain_flag(frame)) {
    return false;
  }
  if (qos_of(frame) == mqtt::Qos::kExactlyOnce) {
    return waits_for_acks(connection, last_of(Table::kAtLeastOnce, hash).ordered) ||
           waits_for_unstamped(connection, last_of(Table::kExactlyOnce, hash));
  }
  Last exchanges = last_of(Table::kExactlyOnce, hash);
  return has_open_exchange(*connection.slot()) &&
         waits_for_exchanges(connection, exchanges, false, now);
}

// A value at QoS 0 may wait in its lane, which a publish at QoS 2 does not pass. Only a stamp would
// keep it from replacing the later value (P-28).
bool PublishOrder::waits_for_unstamped(const Connection& connection, const Last& last) {
  if (last.unstamped <= stored_ || needs_.pending_retained.empty()) {
    return false;
  }
  needs_.pending_retained.then([this, id = connection.id, count = count_] {
    stored_ = std::max(stored_, count);
    resume(id);
  });
  return true;
}

bool PublishOrder::holds_subscription(Connection& connection, const mqtt::Frame& frame,
                                      Instant now) {
  if (has_no_exchange(*connection.slot(), frame)) {
    return false;
  }
  connection.waits_for_shards = true;  // A wait may end within this call.
  const bool waits = waits_for_exchanges(connection, last_exchange_of(connection), false, now);
  connection.waits_for_shards = connection.waits_for_shards && waits;
  return waits;
}

bool PublishOrder::waits_for_acks(const Connection& connection, std::uint64_t last) {
  if (!needs_.pending_acks.may_be_unsafe(connection, last)) {
    return false;
  }
  needs_.pending_acks.then([this, id = connection.id] { resume(id); });
  return true;
}

// The packet cannot wait for a PUBCOMP, because the PUBREL may be behind it in the input.
bool PublishOrder::waits_for_exchanges(const Connection& connection, Last& last, bool ordered,
                                       Instant now) {
  const InShard& session = *connection.slot()->in_shard;
  if (!needs_.settings.shards.sends_pieces ||
      (ordered ? last.direct : last.ordered) < session.arrived_before) {
    (ordered ? last.ordered : last.direct) = ++count_;
    return false;
  }
  needs_.ordered.ask(session.shard, {.session = session.by.session},
                     {.since = now, .held = connection.id});
  return true;
}

PublishOrder::Last& PublishOrder::last_of(Table table, std::size_t hash) {
  std::vector<Last>& all = tables_.at(static_cast<std::size_t>(table));
  if (all.empty()) {
    all.resize(kOrderTableSize);
  }
  return all[hash % kOrderTableSize];
}

PublishOrder::Last& PublishOrder::last_exchange_of(const Connection& connection) {
  return last_of(Table::kExactlyOnce, connection.id.index.value());
}

void PublishOrder::resume(ConnectionId id) {
  needs_.wire.resume_after_shards(needs_.connections.find(id));
}

void PublishOrder::qos0_is_answered(std::uint64_t number) {
  for (const ConnectionId id : needs_.qos0_queues.answered(number)) {
    resume(id);
  }
}

void PublishOrder::end_wait(std::uint64_t number, bool have_arrived) {
  const OrderedPublishes::Wait wait = needs_.ordered.end(number);
  for (const std::uint64_t pending_ack : wait.pending_acks) {
    if (Connection* client = have_arrived ? nullptr : needs_.pending_acks.fail(pending_ack)) {
      needs_.lifecycle.disconnect(*client, mqtt::ReasonCode::kServerBusy);
    }
    needs_.pending_acks.part_done(pending_ack);
  }
  Connection* held = wait.held ? needs_.connections.find(*wait.held) : nullptr;
  if (held == nullptr || !held->is<Open>()) {
    return;
  }
  if (!have_arrived) {
    needs_.lifecycle.disconnect(*held, mqtt::ReasonCode::kServerBusy);
    return;
  }
  held->slot()->in_shard->arrived_before = count_ + 1;
  resume(held->id);
}

bool PublishOrder::is_a_shard_down(Instant now) const {
  for (std::uint16_t shard = 0; shard < needs_.link.shard_count(); ++shard) {
    if (needs_.leases.is_down(ShardId(shard), now)) {
      return true;
    }
  }
  return false;
}

void PublishOrder::advance(Instant now) {
  while (const auto number = needs_.ordered.begun_before(now - kArrivalPatience)) {
    if (!is_a_shard_down(now)) {
      break;
    }
    rare_branch<"a wait for copies is given up">();
    end_wait(*number, false);
  }
  if (!without_room_.empty() && !needs_.ordered.is_full()) {
    for (const ConnectionId id : std::exchange(without_room_, {})) {
      resume(id);
    }
  }
}

}  // namespace godwit::front
