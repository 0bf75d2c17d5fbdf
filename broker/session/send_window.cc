#include "broker/session/send_window.h"

#include <utility>

#include "base/check.h"

namespace godwit::session {

mqtt::PacketId SendWindow::add(const OutgoingMessage& outgoing) {
  DCHECK(has_room() && outgoing.qos != mqtt::Qos::kAtMostOnce);
  // The table stays at most half full, so a free slot is near. 65,536 slots hold every id.
  if (std::size_t{count_} * 2 >= table_.size() && table_.size() < 65'536) {
    grow();
  }
  const std::size_t mask = table_.size() - 1;
  // MQTT-2.2.1-4: the id is never 0 and never already in use.
  do {
    ++last_id_;
  } while (last_id_ == 0 || table_[last_id_ & mask].state != SendState::kFree);

  InFlight& entry = table_[last_id_ & mask];
  if (outgoing.share != 0) {
    entry.message = outgoing.message;
    bytes_ += entry.message->size_bytes();
  }
  entry.packet_id = mqtt::PacketId(last_id_);
  entry.state =
      outgoing.qos == mqtt::Qos::kAtLeastOnce ? SendState::kAwaitPuback : SendState::kAwaitPubrec;
  entry.share = outgoing.share;
  entry.publisher = outgoing.publisher;
  entry.kept = outgoing.kept;
  ++count_;
  return entry.packet_id;
}

[[gnu::flatten]] AckOutcome SendWindow::puback(mqtt::PacketId id) {
  InFlight* entry = find(id);
  if (entry == nullptr) {
    return AckOutcome::kUnknown;
  }
  if (entry->state != SendState::kAwaitPuback) {
    return AckOutcome::kWrongPacket;
  }
  finish(*entry);
  return AckOutcome::kFinished;
}

[[gnu::flatten]] AckOutcome SendWindow::pubrec(mqtt::PacketId id, bool error) {
  InFlight* entry = find(id);
  if (entry == nullptr) {
    return AckOutcome::kUnknown;
  }
  if (entry->state == SendState::kAwaitPuback) {
    return AckOutcome::kWrongPacket;
  }
  if (error && entry->state == SendState::kAwaitPubrec) {
    // MQTT-4.4.0-2: the exchange is over.
    finish(*entry);
    return AckOutcome::kFinished;
  }
  if (entry->state == SendState::kAwaitPubrec) {
    // MQTT-4.3.3-6: the client has the message, so it is not sent again.
    release_message(*entry);
    entry->state = SendState::kAwaitPubcomp;
  }
  return AckOutcome::kSendPubrel;
}

[[gnu::flatten]] AckOutcome SendWindow::pubcomp(mqtt::PacketId id) {
  InFlight* entry = find(id);
  if (entry == nullptr) {
    return AckOutcome::kUnknown;
  }
  if (entry->state != SendState::kAwaitPubcomp) {
    return AckOutcome::kWrongPacket;
  }
  finish(*entry);
  return AckOutcome::kFinished;
}

SendWindow::Origin SendWindow::origin_of(mqtt::PacketId id) const {
  if (table_.empty()) {
    return {};
  }
  const InFlight& entry = table_[id.value() & (table_.size() - 1)];
  return entry.state != SendState::kFree && entry.packet_id == id ? Origin{entry.share, entry.kept}
                                                                  : Origin{};
}

InFlight* SendWindow::find(mqtt::PacketId id) {
  if (table_.empty()) {
    return nullptr;
  }
  InFlight& entry = table_[id.value() & (table_.size() - 1)];
  return entry.state != SendState::kFree && entry.packet_id == id ? &entry : nullptr;
}

void SendWindow::release_message(InFlight& entry) {
  if (entry.message) {
    bytes_ -= entry.message->size_bytes();
    entry.message = {};
  }
}

void SendWindow::finish(InFlight& entry) {
  --count_;
  release_message(entry);
  entry.state = SendState::kFree;
}

void SendWindow::grow() {
  ThinVector<InFlight> old = std::exchange(table_, {});
  table_.resize(old.empty() ? 8 : old.size() * 2);
  // Ids that have different slots also have different slots in a table of twice the size.
  for (InFlight& entry : old) {
    if (entry.state == SendState::kFree) {
      continue;
    }
    table_[entry.packet_id.value() & (table_.size() - 1)] = std::move(entry);
  }
}

}  // namespace godwit::session
