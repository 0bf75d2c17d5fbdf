// What traces are played to: a broker without sockets. Connections are byte streams, and time moves
// by hand.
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

  // Connections are numbered from 0 as they are made.
  // `topic_alias_maximum`: what its CONNECT will say.
  virtual std::size_t open(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum) = 0;
  // Bytes of a client, whole packets; nothing follows from them before the next `send`.
  virtual void push(std::size_t connection, ByteView bytes) = 0;
  // The same; then everything that follows from all of them.
  virtual void send(std::size_t connection, ByteView bytes) = 0;
  virtual void lose(std::size_t connection) = 0;
  virtual void advance_to(Instant now) = 0;
  // Other rules are in force from now on.
  virtual void set_policy(const access::Policy& policy) = 0;
  [[nodiscard]] virtual Instant now() const = 0;

  // What a connection has heard since the last call, as Ear::take.
  [[nodiscard]] virtual std::vector<Heard> take_heard(std::size_t connection) = 0;
  [[nodiscard]] virtual bool is_closed(std::size_t connection) const = 0;
  // The value of a gauge or counter, over all its labels.
  [[nodiscard]] virtual std::int64_t metric(std::string_view name) const = 0;
};

}  // namespace godwit::model
