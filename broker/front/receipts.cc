#include "broker/front/receipts.h"

#include <memory>
#include <utility>

#include "broker/front/mutant.h"

namespace godwit::front {

std::uint64_t Receipts::add(Connection& connection, const Receipt& receipt) {
  if (receipt.parts == 0 && (connection.receipts == nullptr || connection.receipts->first == 0)) {
    tell(connection, receipt);
    return 0;
  }
  if (connection.receipts == nullptr) {
    connection.receipts = std::make_unique<ReceiptLine>();
  }
  const std::uint64_t number = next_number();
  entries_.push_back({.receipt = receipt, .connection = connection.id});
  bytes_ += receipt.bytes;
  ReceiptLine& line = *connection.receipts;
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

void Receipts::tell(Connection& connection, const Receipt& receipt) {
  wire_->send_ack(connection, receipt.type, receipt.packet_id, receipt.reason);
}

Connection* Receipts::connection_of(std::uint64_t number) {
  Connection* connection = number < first_ || number - first_ >= entries_.size()
                               ? nullptr
                               : connections_->find(at(number).connection);
  return connection != nullptr && connection->is<Open>() ? connection : nullptr;
}

bool Receipts::waits(const Connection& connection, mqtt::PacketId packet_id) {
  std::uint64_t number = connection.receipts == nullptr ? 0 : connection.receipts->first;
  while (number != 0 && at(number).receipt.packet_id != packet_id) {
    number = at(number).next;
  }
  return number != 0;
}

void Receipts::part_done(std::uint64_t number) {
  if (--at(number).receipt.parts > 0) {
    return;
  }
  if (Connection* connection = connection_of(number)) {
    advance(*connection);
    ReceiptLine& line = *connection->receipts;
    if (line.first == 0 && line.held_back) {  // Resume even if other clients' publishes wait.
      held_back_.erase(connection->id);
      line.held_back = false;
      wire_->effect(ResumeInput{connection->id.index});
    }
  }
  drop_told();
  waiting_.done_before(first_);
  if (!held_back_.empty() && bytes_ <= limits_.waiting_bytes_max / 2) {
    resume();
  }
}

void Receipts::forget_fanout(Connection& connection) {
  if (connection.receipts != nullptr && connection.receipts->fanout != 0) {
    part_done(std::exchange(connection.receipts->fanout, 0));
  }
}

void Receipts::then(std::function<void()> next) {
  if (entries_.empty() || planted(Mutant::kFencedTooEarly)) {
    next();
  } else {
    waiting_.add(first_ + entries_.size() - 1, std::move(next));
  }
}

void Receipts::advance(Connection& connection) {
  ReceiptLine& line = *connection.receipts;
  while (line.first != 0 && at(line.first).receipt.parts == 0) {
    Entry& entry = at(line.first);
    tell(connection, entry.receipt);
    entry.told = true;
    bytes_ -= std::exchange(entry.receipt.bytes, 0);  // The entry may stay behind unfinished ones.
    --line.count;
    line.first = entry.next;
  }
}

void Receipts::drop_told() {
  // Finished receipts of disconnected clients are dropped too, without being sent.
  while (!entries_.empty() && entries_.front().receipt.parts == 0 &&
         (entries_.front().told || connection_of(first_) == nullptr)) {
    bytes_ -= entries_.front().receipt.bytes;
    entries_.pop_front();
    ++first_;
  }
}

void Receipts::resume() {
  for (const ConnectionId id : std::exchange(held_back_, {})) {
    Connection* connection = connections_->find(id);
    if (connection == nullptr || !connection->is<Open>()) {
      continue;
    }
    if (connection->receipts->count >= limits_.waiting_publishes_max / 2) {
      held_back_.insert(id);
      continue;
    }
    connection->receipts->held_back = false;
    wire_->effect(ResumeInput{id.index});
  }
}

}  // namespace godwit::front
