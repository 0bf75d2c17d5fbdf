// Holds the acknowledgements of this front's publishes until the messages are safe, that is,
// committed in their shards. Each client gets its acknowledgements in the order of its publishes
// (MQTT-4.6.0-2, -3).
//
// While too many publishes or bytes wait, the front reads no more from the waiting clients. This
// slows publishers down to the speed of the disk.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "broker/front/common/settings.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/shards/when_done.h"
#include "broker/front/state/connection.h"
#include "broker/mqtt/types/reason_code.h"

namespace godwit::front {

inline constexpr std::string_view kQueueIsFull = "the queue of a subscriber is full";

// An acknowledgement for a client, with the number of replies that it waits for.
struct PendingAck {
  mqtt::PacketType type = mqtt::PacketType::kPuback;
  mqtt::PacketId packet_id;
  mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess;
  bool is_queue_full = false;  // The refusal says so in words.
  std::uint32_t parts = 0;     // Number of replies that are still missing.
  std::size_t bytes = 0;
};

class PendingAcks {
 public:
  PendingAcks(const PendingAckLimits& limits, ConnectionTable& connections, Wire& wire)
      : limits_(limits), connections_(&connections), wire_(&wire) {}

  // Queues the acknowledgement behind the client's earlier ones and returns its number. If no
  // earlier one waits and no reply is missing, sends the acknowledgement at once and returns 0.
  std::uint64_t add(Connection& connection, const PendingAck& pending_ack);
  // Adds a publish of an operator, and returns its number. The caller then calls `report_to`.
  std::uint64_t add_without_client(std::uint32_t parts, std::size_t bytes);
  // Calls `done` when that publish has all its replies. The argument says whether it is safe.
  void report_to(std::uint64_t number, std::function<void(bool)> done) {
    reports_[number].done = std::move(done);
  }
  // Adds a publish that the caller acknowledges at once (P-16), so that bounds and takeovers cover
  // it.
  std::uint64_t add_early(Connection& connection, std::uint32_t parts, std::size_t bytes);
  // Returns true if a publish of this client with at most this number may still be on its way.
  [[nodiscard]] bool may_be_unsafe(const Connection& connection,
                                   std::uint64_t up_to = UINT64_MAX) const;
  // Notes that the publish may not be safe. Returns its connection, which must be closed, or null.
  [[nodiscard]] Connection* fail(std::uint64_t number);
  [[nodiscard]] std::uint64_t next_number() const { return first_ + entries_.size(); }
  // Returns true if the client has an unsent acknowledgement for this packet id.
  [[nodiscard]] bool waits(const Connection& connection, mqtt::PacketId packet_id);
  // Counts one reply, or the end of a long fan-out, for the acknowledgement `number`.
  void part_done(std::uint64_t number);
  // Acknowledges a publish that waits for no reply, after the client's earlier publishes.
  void confirm(Connection& connection, mqtt::Qos qos, mqtt::PacketId id,
               mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess, bool is_queue_full = false) {
    // MQTT-3.3.4-1: every session and store concerned has the message, so it may be acknowledged.
    if (qos != mqtt::Qos::kAtMostOnce) {
      const auto type =
          qos == mqtt::Qos::kAtLeastOnce ? mqtt::PacketType::kPuback : mqtt::PacketType::kPubrec;
      add(connection,
          {.type = type, .packet_id = id, .reason = reason, .is_queue_full = is_queue_full});
    }
  }
  // Handles the end of a client's fan-out that took several turns, and resumes the client's input.
  void fanned_out(ConnectionId id, mqtt::Qos qos, mqtt::PacketId packet_id);
  // Stops waiting for the long fan-out of a client that has disconnected.
  void forget_fanout(Connection& connection);
  // Calls `next` when every publish that waits now is done, or at once if none waits.
  void then(std::function<void()> next);
  // Returns the connection that waits for the acknowledgement, or null if it is no longer open.
  [[nodiscard]] Connection* connection_of(std::uint64_t number);

  // These tell which clients that are no longer read have got their last acknowledgement.
  [[nodiscard]] bool has_answered() const { return !answered_.empty(); }
  [[nodiscard]] std::vector<ConnectionId> take_answered() { return std::exchange(answered_, {}); }

  // Returns true if every publish of this front is safe or refused.
  [[nodiscard]] bool empty() const { return entries_.empty(); }
  // Returns true if a publish of a client waits, even of one that has disconnected.
  [[nodiscard]] bool has_one_of_a_client() const;
  // Returns the bytes of the publishes that wait.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  // Says that more than their acknowledgements waits for the present publishes, as `then` does.
  void hurry() { is_hurried_ = true; }
  [[nodiscard]] bool take_hurry() {
    return std::exchange(is_hurried_, false) || !held_back_.empty();
  }

 private:
  struct Entry {
    PendingAck pending_ack;
    ConnectionId connection;
    std::uint64_t next = 0;  // Number of the same client's next entry; 0 means none.
    bool told = false;
  };

  struct Report {
    std::function<void(bool)> done;
    bool is_safe = true;
  };

  [[nodiscard]] Entry& at(std::uint64_t number) { return entries_[number - first_]; }
  void tell(Connection& connection, const PendingAck& pending_ack);
  // Sends the client's acknowledgements in order, and stops at the first that still has to wait.
  void advance(Connection& connection);
  void drop_told();
  void resume();

  PendingAckLimits limits_;
  ConnectionTable* connections_;
  Wire* wire_;
  std::deque<Entry> entries_;
  std::uint64_t first_ = 1;  // The number of the first entry.
  std::size_t bytes_ = 0;
  std::set<ConnectionId> held_back_;
  std::vector<ConnectionId> answered_;
  std::map<std::uint64_t, Report> reports_;  // Publishes of an operator, by number.
  WhenDone waiting_;
  bool is_hurried_ = false;
};

}  // namespace godwit::front
