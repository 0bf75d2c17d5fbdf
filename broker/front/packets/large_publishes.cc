#include "broker/front/packets/large_publishes.h"

#include <algorithm>

#include "base/encoding/big_endian.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {
namespace {

// The packet id follows the topic. It is within bounds: a large packet is longer than any topic.
mqtt::PacketId packet_id_in(const mqtt::Frame& publish) {
  const std::size_t topic_bytes = BigEndianReader(publish.body).number(2);
  const std::uint64_t id = BigEndianReader(publish.body.subspan(2 + topic_bytes)).number(2);
  return mqtt::PacketId(static_cast<std::uint16_t>(id));
}

}  // namespace

LargePublishes::LargePublishes(ConnectionTable& connections, const PendingAcks& pending_acks,
                               Wire& wire, MetricSheet& metrics)
    : connections_(&connections),
      pending_acks_(&pending_acks),
      wire_(&wire),
      waiting_count_(&metrics.add({MetricKind::kGauge, "godwit_large_publishes_waiting",
                                   "Publishers that wait for their turn with a large message."})) {}

bool LargePublishes::holds_large(Connection& connection, const mqtt::Frame& frame, Instant now) {
  if (!connection.is<Open>()) {
    return false;
  }
  const bool was_called = std::erase_if(in_progress_, [&](const InProgress& publish) {
                            return publish.connection == connection.id && !publish.is_read;
                          }) > 0;
  if (was_called || (waiting_.empty() && has_room(now))) {
    in_progress_.push_back({connection.id, frame.bytes.size(), now, true,
                            pending_acks_->next_number(), packet_id_in(frame)});
    return false;
  }
  connection.waits_for_shards = true;
  waiting_.push_back({connection.id, frame.bytes.size()});
  waiting_count_->increment();
  return true;
}

bool LargePublishes::is_over(const InProgress& publish, Instant now) const {
  const Connection* connection = connections_->find(publish.connection);
  if (connection == nullptr || !connection->is<Open>() || now >= publish.since + kOverdue) {
    return true;
  }
  const std::uint64_t oldest =
      connection->pending_acks == nullptr ? 0 : connection->pending_acks->first;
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
    if (Connection* connection = connections_->find(next.connection)) {
      in_progress_.push_back({next.connection, next.bytes, now, false});
      connection->waits_for_shards = false;
      wire_->effect(ResumeInput{next.connection.index});
    }
  }
}

Instant LargePublishes::next_deadline() const {
  if (waiting_.empty()) {
    return kNever;
  }
  const Instant oldest = in_progress_.empty() ? Instant::min() : in_progress_.front().since;
  const bool has_ended = std::ranges::any_of(
      in_progress_, [&](const InProgress& publish) { return is_over(publish, oldest); });
  return has_ended ? Instant::min() : oldest + kOverdue;
}

}  // namespace godwit::front
