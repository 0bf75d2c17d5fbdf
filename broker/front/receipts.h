// Publishes of this front's clients that wait until they are safe, and their acknowledgements: each
// client gets them in the order of its publishes (MQTT-4.6.0-2, -3).
//
// While much waits, no more is read from those who wait: publishers that are faster than the disk
// become as slow as it is.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "broker/front/connection.h"
#include "broker/front/settings.h"
#include "broker/front/when_done.h"
#include "broker/front/wire.h"
#include "broker/mqtt/reason_code.h"

namespace godwit::front {

// What a client is to be told, and what that waits for.
struct Receipt {
  mqtt::PacketType type = mqtt::PacketType::kPuback;
  mqtt::PacketId packet_id;
  mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess;
  std::uint32_t parts = 0;  // Answers that have to come before.
  std::size_t bytes = 0;
};

class Receipts {
 public:
  Receipts(const ReceiptLimits& limits, ConnectionTable& connections, Wire& wire)
      : limits_(limits), connections_(&connections), wire_(&wire) {}

  // At the end of its client's line. Returns its number; 0: it has gone out already, because
  // nothing was before it and it waits for nothing.
  std::uint64_t add(Connection& connection, const Receipt& receipt);
  [[nodiscard]] std::uint64_t next_number() const { return first_ + entries_.size(); }
  // The client has a receipt for this packet id that was not told yet.
  [[nodiscard]] bool waits(const Connection& connection, mqtt::PacketId packet_id);
  // One more part of it is done.
  void part_done(std::uint64_t number);
  // Its client has gone: nobody is told when a fan-out over several turns has ended.
  void forget_fanout(Connection& connection);
  // Calls it when every publish that waits now is done; at once if none does.
  void then(std::function<void()> next);
  // Who waits for it; null: has gone.
  [[nodiscard]] Connection* connection_of(std::uint64_t number);

  // All that was published here is safe, or refused.
  [[nodiscard]] bool empty() const { return entries_.empty(); }
  // Bytes of publishes that wait.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  struct Entry {
    Receipt receipt;
    ConnectionId connection;
    std::uint64_t next = 0;  // Of the same client; 0: none.
    bool told = false;
  };

  [[nodiscard]] Entry& at(std::uint64_t number) { return entries_[number - first_]; }
  void tell(Connection& connection, const Receipt& receipt);
  // Sends what may go out to this client.
  void advance(Connection& connection);
  void drop_told();
  void resume();

  ReceiptLimits limits_;
  ConnectionTable* connections_;
  Wire* wire_;
  std::deque<Entry> entries_;
  std::uint64_t first_ = 1;  // The number of the first entry.
  std::size_t bytes_ = 0;
  std::set<ConnectionId> held_back_;
  WhenDone waiting_;
};

}  // namespace godwit::front
