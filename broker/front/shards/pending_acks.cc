#include "broker/front/shards/pending_acks.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {
namespace {

// No connection has this index.
constexpr ConnectionId kWithoutClient{ConnectionIndex(UINT32_MAX), 0};
constexpr ConnectionId kAnsweredEarly{ConnectionIndex(UINT32_MAX), 1};
// Such publishes are in no client's line, so their bytes have to bound their number too.
constexpr std::size_t kEarlyEntryBytes = 64;

// Returns false if the packet is too large for the client (MQTT-3.4.2-2).
[[gnu::cold, gnu::noinline]] bool tell_queue_full(Wire& wire, Connection& connection,
                                                  const PendingAck& ack) {
  Bytes properties;
  mqtt::PropertiesWriter(properties).text(mqtt::PropertyId::kReasonString, kQueueIsFull);
  return wire.send(connection, mqtt::PublishAck{ack.type, ack.packet_id, ack.reason,
                                                mqtt::PropertiesView::from_checked(properties)});
}

}  // namespace

std::uint64_t PendingAcks::add(Connection& connection, const PendingAck& pending_ack) {
  if (pending_ack.parts == 0 && connection.first_pending_ack() == 0) {
    tell(connection, pending_ack);
    return 0;
  }
  if (connection.pending_acks == nullptr) {
    connection.pending_acks = std::make_unique<PendingAckLine>();
  }
  const std::uint64_t number = next_number();
  entries_.push_back({.pending_ack = pending_ack, .connection = connection.id});
  bytes_ += pending_ack.bytes;
  PendingAckLine& line = *connection.pending_acks;
  if (line.first == 0) {
    line.first = number;
  } else {
    at(line.last).next = number;
  }
  line.last = number;
  ++line.count;
  if (!line.held_back &&
      (bytes_ >= limits_.waiting_bytes_max || line.count >= limits_.waiting_publishes_max)) {
    line.held_back = true;
    held_back_.insert(connection.id);
  }
  return number;
}

std::uint64_t PendingAcks::add_without_client(std::uint32_t parts, std::size_t bytes) {
  entries_.push_back(
      {.pending_ack = {.parts = parts, .bytes = bytes}, .connection = kWithoutClient});
  bytes_ += bytes;
  return next_number() - 1;
}

std::uint64_t PendingAcks::add_early(Connection& connection, std::uint32_t parts,
                                     std::size_t bytes) {
  const std::uint64_t number = add_without_client(parts, bytes + kEarlyEntryBytes);
  at(number).connection = kAnsweredEarly;
  if (connection.pending_acks == nullptr) {
    connection.pending_acks = std::make_unique<PendingAckLine>();
  }
  connection.pending_acks->last_early = number;
  if (bytes_ >= limits_.waiting_bytes_max) {
    connection.pending_acks->held_back = true;
    held_back_.insert(connection.id);
  }
  return number;
}

bool PendingAcks::may_be_unsafe(const Connection& connection, std::uint64_t up_to) const {
  const PendingAckLine* line = connection.pending_acks.get();
  return line != nullptr && ((line->first != 0 && line->first <= up_to) ||
                             first_ <= std::min(line->last_early, up_to));
}

bool PendingAcks::has_one_of_a_client() const {
  return std::ranges::any_of(entries_,
                             [](const Entry& entry) { return entry.connection != kWithoutClient; });
}

Connection* PendingAcks::fail(std::uint64_t number) {
  if (const auto report = reports_.find(number); report != reports_.end()) {
    report->second.is_safe = false;
  }
  return connection_of(number);
}

void PendingAcks::tell(Connection& connection, const PendingAck& pending_ack) {
  if (pending_ack.is_queue_full && connection.wants_reasons &&
      tell_queue_full(*wire_, connection, pending_ack)) {
    return;
  }
  wire_->send_ack(connection, pending_ack.type, pending_ack.packet_id, pending_ack.reason);
}

Connection* PendingAcks::connection_of(std::uint64_t number) {
  Connection* connection = number < first_ || number - first_ >= entries_.size()
                               ? nullptr
                               : connections_->find(at(number).connection);
  return connection != nullptr && connection->is<Open>() ? connection : nullptr;
}

bool PendingAcks::waits(const Connection& connection, mqtt::PacketId packet_id) {
  std::uint64_t number = connection.first_pending_ack();
  while (number != 0 && at(number).pending_ack.packet_id != packet_id) {
    number = at(number).next;
  }
  return number != 0;
}

void PendingAcks::part_done(std::uint64_t number) {
  if (--at(number).pending_ack.parts > 0) {
    return;
  }
  if (Connection* connection = connection_of(number)) {
    advance(*connection);
    PendingAckLine& line = *connection->pending_acks;
    if (line.first == 0 && connection->reads_no_more) [[unlikely]] {
      answered_.push_back(connection->id);
    }
    if (line.first == 0 && line.held_back) {  // Resume even if other clients' publishes wait.
      held_back_.erase(connection->id);
      line.held_back = false;
      wire_->end_hold(*connection);
    }
  } else if (at(number).connection == kAnsweredEarly) {
    bytes_ -= std::exchange(at(number).pending_ack.bytes, kEarlyEntryBytes) - kEarlyEntryBytes;
  } else if (const auto report = reports_.extract(number)) {
    report.mapped().done(report.mapped().is_safe);
  }
  drop_told();
  waiting_.done_before(first_);
  if (!held_back_.empty() && bytes_ <= limits_.waiting_bytes_max / 2) {
    resume();
  }
}

void PendingAcks::fanned_out(ConnectionId id, mqtt::Qos qos, mqtt::PacketId packet_id) {
  Connection* const connection = connections_->find(id);
  if (connection == nullptr || !connection->is<Open>()) {
    return;
  }
  connection->fanning_out = false;
  if (connection->pending_acks != nullptr && connection->pending_acks->fanout != 0) {
    part_done(std::exchange(connection->pending_acks->fanout, 0));
  } else {
    confirm(*connection, qos, packet_id);
  }
  wire_->end_hold(*connection);
}

void PendingAcks::forget_fanout(Connection& connection) {
  if (connection.pending_acks != nullptr && connection.pending_acks->fanout != 0) {
    part_done(std::exchange(connection.pending_acks->fanout, 0));
  }
}

void PendingAcks::then(std::function<void()> next) {
  if (entries_.empty() || planted(Mutant::kFencedTooEarly)) {
    next();
  } else {
    hurry();
    waiting_.add(first_ + entries_.size() - 1, std::move(next));
  }
}

void PendingAcks::advance(Connection& connection) {
  PendingAckLine& line = *connection.pending_acks;
  while (line.first != 0 && at(line.first).pending_ack.parts == 0) {
    Entry& entry = at(line.first);
    tell(connection, entry.pending_ack);
    entry.told = true;
    bytes_ -= std::exchange(entry.pending_ack.bytes, 0);  // The entry itself is erased later.
    --line.count;
    line.first = entry.next;
  }
}

void PendingAcks::drop_told() {
  // The finished entries of disconnected clients are dropped too, without being sent.
  while (!entries_.empty() && entries_.front().pending_ack.parts == 0 &&
         (entries_.front().told || connection_of(first_) == nullptr)) {
    bytes_ -= entries_.front().pending_ack.bytes;
    entries_.pop_front();
    ++first_;
  }
}

void PendingAcks::resume() {
  for (const ConnectionId id : std::exchange(held_back_, {})) {
    Connection* connection = connections_->find(id);
    if (connection == nullptr || !connection->is<Open>()) {
      continue;
    }
    if (connection->pending_acks->count >= limits_.waiting_publishes_max / 2) {
      held_back_.insert(id);
      continue;
    }
    connection->pending_acks->held_back = false;
    wire_->end_hold(*connection);
  }
}

}  // namespace godwit::front
