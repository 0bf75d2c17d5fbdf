#include "broker/front/packets/large_publishes.h"

#include <algorithm>

#include "base/encoding/big_endian.h"
#include "broker/front/state/session_table.h"
#include "broker/records/payload_ref.h"

namespace godwit::front {
namespace {

// The packet id follows the topic. It is within bounds: a large packet is longer than any topic.
mqtt::PacketId packet_id_in(const mqtt::Frame& publish) {
  const std::size_t topic_bytes = BigEndianReader(publish.body).number(2);
  const std::uint64_t id = BigEndianReader(publish.body.subspan(2 + topic_bytes)).number(2);
  return mqtt::PacketId(static_cast<std::uint16_t>(id));
}

}  // namespace

LargePublishes::LargePublishes(const Needs& needs, MetricSheet& metrics)
    : needs_(needs),
      waiting_count_(&metrics.add({MetricKind::kGauge, "godwit_large_publishes_waiting",
                                   "Publishers that wait for their turn with a large message."})) {}

bool LargePublishes::holds_large(Connection& connection, const mqtt::Frame& frame, Instant now) {
  if (!connection.is<Open>()) {
    return false;
  }
  auto turn = std::ranges::find_if(in_progress_, [&](const InProgress& publish) {
    return publish.connection == connection.id && !publish.is_read;
  });
  const bool was_called = turn != in_progress_.end();
  const bool has_gone_ahead = was_called && turn->ahead != Ahead::kNotYet;
  if (was_called) {
    in_progress_.erase(turn);
  } else if (!waiting_.empty() || !has_room(now)) {
    connection.waits_for_shards = true;
    waiting_.push_back({connection.id, frame.bytes.size()});
    waiting_count_->increment();
    return true;
  }
  records::Destinations to;
  const ByteView payload =
      has_gone_ahead ? ByteView() : needs_.flow.payload_for_shards(connection, frame, now, to);
  if (payload.size() <= records::kPieceBytesMax) {
    in_progress_.push_back({connection.id, frame.bytes.size(), now, true,
                            needs_.pending_acks.next_number(), packet_id_in(frame)});
    return false;
  }
  const ThreadIndex self = needs_.settings.self;
  const ShardWaiter waiter{ShardWaiter::Kind::kPayload, number_of(self, connection.id).value()};
  needs_.link.mail().payloads.push_back(
      {self, token_of(waiter), SharedText(as_text(payload)), std::move(to)});
  in_progress_.push_back({.connection = connection.id,
                          .bytes = frame.bytes.size(),
                          .since = now,
                          .ahead = Ahead::kOnItsWay});
  connection.waits_for_shards = true;
  return true;
}

void LargePublishes::sent_ahead(records::ConnectionNumber number, Instant now) {
  const auto publish = std::ranges::find_if(in_progress_, [&](const InProgress& one) {
    return one.ahead == Ahead::kOnItsWay &&
           number_of(needs_.settings.self, one.connection) == number;
  });
  if (publish == in_progress_.end()) {
    return;
  }
  publish->ahead = Ahead::kDone;
  publish->since = now;
  if (Connection* connection = needs_.connections.find(publish->connection)) {
    connection->waits_for_shards = false;
    needs_.wire.end_hold(*connection);
  }
}

bool LargePublishes::is_over(const InProgress& publish, Instant now) const {
  if (publish.ahead == Ahead::kOnItsWay) {
    return false;  // That needs no leader, and ends when the pieces stop moving.
  }
  const Connection* connection = needs_.connections.find(publish.connection);
  if (connection == nullptr || !connection->is<Open>() || now >= publish.since + kOverdue) {
    return true;
  }
  const std::uint64_t oldest = connection->first_pending_ack();
  const InShard* session = connection->slot()->in_shard.get();
  const bool is_owed = (oldest != 0 && oldest <= publish.pending_ack) ||
                       (session != nullptr && session->unanswered.contains(publish.packet_id));
  return publish.is_read && !is_owed;
}

bool LargePublishes::has_room(Instant now) {
  std::erase_if(in_progress_, [&](const InProgress& publish) { return is_over(publish, now); });
  std::size_t bytes = 0;
  for (const InProgress& publish : in_progress_) {
    bytes += publish.bytes;
  }
  return bytes < kBytesInProgressMax;
}

void LargePublishes::advance(Instant now) {
  while (!waiting_.empty() && has_room(now)) {
    const Waiting next = waiting_.front();
    waiting_.pop_front();
    waiting_count_->decrement();
    if (Connection* connection = needs_.connections.find(next.connection)) {
      in_progress_.push_back({next.connection, next.bytes, now, false});
      connection->waits_for_shards = false;
      needs_.wire.end_hold(*connection);
    }
  }
}

Instant LargePublishes::next_deadline() const {
  if (waiting_.empty()) {
    return kNever;
  }
  Instant soonest = in_progress_.empty() ? Instant::min() : kNever;
  for (const InProgress& publish : in_progress_) {
    if (publish.ahead != Ahead::kOnItsWay) {
      soonest = std::min(
          soonest, is_over(publish, publish.since) ? Instant::min() : publish.since + kOverdue);
    }
  }
  return soonest;
}

}  // namespace godwit::front
