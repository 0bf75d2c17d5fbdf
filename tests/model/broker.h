// The interface of the broker under test. It has no sockets: connections are byte streams, and the
// clock is manual.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/time.h"
#include "broker/access/rules/policy.h"
#include "broker/mqtt/types/types.h"
#include "tests/model/heard.h"

namespace godwit::model {

class Broker {
 public:
  Broker() = default;
  virtual ~Broker() = default;
  Broker(const Broker&) = delete;
  Broker& operator=(const Broker&) = delete;

  // Opens a connection and returns its number, counted from 0. `topic_alias_maximum` is the value
  // that its CONNECT will carry.
  virtual std::size_t open(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum) = 0;
  // Queues whole packets of a client; they have no effect before the next `send`.
  virtual void push(std::size_t connection, ByteView bytes) = 0;
  // Queues whole packets, and then runs the broker until all queued packets have taken effect.
  virtual void send(std::size_t connection, ByteView bytes) = 0;
  virtual void lose(std::size_t connection) = 0;
  virtual void advance_to(Instant now) = 0;
  // Replaces the access rules.
  virtual void set_policy(const access::Policy& policy) = 0;
  [[nodiscard]] virtual Instant now() const = 0;

  // Takes the packets that a connection has received since the last call, as Ear::take does.
  [[nodiscard]] virtual std::vector<Heard> take_heard(std::size_t connection) = 0;
  [[nodiscard]] virtual bool is_closed(std::size_t connection) const = 0;
  // Returns the sum of a gauge or counter over all its labels, or with one value of its label.
  [[nodiscard]] virtual std::int64_t metric(std::string_view name,
                                            std::string_view label) const = 0;
};

}  // namespace godwit::model
