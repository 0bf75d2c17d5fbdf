// The table godwit_positions says how far each queue is written. A position moves in the
// transaction that writes the rows. Thread: the connector's.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "broker/connector/port.h"
#include "broker/outbound/pq/connection.h"

namespace godwit::postgresql {

struct Position {
  std::uint64_t sequence = 0;
  std::uint64_t time_milliseconds = 0;

  // A data directory that was rolled back gives old sequences to new messages, but not old times.
  [[nodiscard]] bool covers(const connector::Outgoing& message) const {
    return message.sequence != 0 && message.sequence <= sequence &&
           message.queued_milliseconds <= time_milliseconds;
  }
  // The sequence then falls. If it stayed, it would cover the next message of the same time.
  void pass(const connector::Outgoing& message) {
    if (message.sequence != 0) {
      sequence = message.sequence;
      time_milliseconds = std::max(time_milliseconds, message.queued_milliseconds);
    }
  }
};

class Positions {
 public:
  // The connection and the port outlive this object.
  Positions(std::string name, pq::Connection& connection, connector::Port& port);

  // Ends the transactions of earlier owners, creates what is missing, and reads the position.
  // A trial rolls everything back.
  [[nodiscard]] Result<Position, outbound::Fault> take_over();
  // Adds a command, which fails unless the stored position is `from`.
  void move(Position from, Position to);
  // Explains an error of that command.
  [[nodiscard]] static outbound::Fault fault_of(const pq::ServerError& error);

 private:
  [[nodiscard]] Result<void, outbound::Fault> end_earlier_owners();

  std::string name_;
  std::string life_;
  pq::Connection& connection_;
  connector::Port& port_;
  pq::Statement move_;
};

}  // namespace godwit::postgresql
