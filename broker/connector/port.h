// A kind of connector is one function, an Attempt, which connects to the target and carries
// messages until something fails. Port is its view of the broker.
//
//   connect ─► ready ─► next … delivered or reject; publish … published; wait ─► a Fault
//
// After a fault the caller pauses and makes a new attempt, which gets every message that was
// neither delivered nor rejected again, in order. Thread: the connector's.
#pragma once

#include <poll.h>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "broker/connector/definition.h"
#include "broker/connector/message.h"
#include "broker/outbound/credentials.h"
#include "broker/outbound/fault.h"

namespace godwit::connector {

using outbound::Fault;

class Port {
 public:
  virtual ~Port() = default;

  // Serves the broker's side, and waits until that has news, one of `others` is ready (as by poll),
  // or `until`. If it returns false, the attempt must close its connection and return at once.
  // An attempt should not block elsewhere, because a stopping node waits for it.
  [[nodiscard]] virtual bool wait(Instant until, std::span<pollfd> others) = 0;
  [[nodiscard]] bool wait(Instant until) { return wait(until, {}); }
  // A library that does its own waiting includes these, and then calls `wait(now())`.
  struct Awaited {
    std::span<pollfd> descriptors;
    Instant until;
  };
  [[nodiscard]] virtual Awaited awaited() = 0;
  [[nodiscard]] virtual const Clock& clock() const = 0;
  [[nodiscard]] Instant now() const { return clock().now(); }

  // Reports that the target is reached and has accepted login and settings.
  virtual void ready() = 0;
  // Shows a problem that does not end the attempt in the log, and as the last error.
  virtual void warn(std::string_view text) = 0;
  // Does the same for a file of the definition. No flood of warnings keeps this out of the log.
  virtual void warn_of_file(std::string_view text) { warn(text); }
  // A trial only checks the target, beside the running connector. It must neither disturb that one
  // nor take or leave anything there. It has no messages, and `wait` returns false after `ready`.
  [[nodiscard]] virtual bool is_trial() const = 0;
  // This public name is the same on all nodes, and has 16 hexadecimal digits.
  [[nodiscard]] virtual std::string_view cluster_name() const = 0;
  // This name of the queue, of the same form, changes when its sequences begin anew.
  [[nodiscard]] virtual std::string_view life() const = 0;

  // --- out ---------------------------------------------------------------------------------------

  // Takes the next message, or returns null. It is valid until it is delivered or rejected.
  [[nodiscard]] virtual const Outgoing* next() = 0;
  // The target has the message. The calls may come in any order.
  virtual void delivered(const Outgoing& message) = 0;
  // The target will never take this message, which becomes a dead letter.
  virtual void reject(const Outgoing& message, std::string_view why) = 0;
  // Says whether a dead letter is not yet on disk. Until then its message may come again.
  [[nodiscard]] virtual bool is_rejecting() const = 0;
  // Notes that the message may have ended a connection. Returns how often, over all attempts.
  virtual std::uint32_t suspect(const Outgoing& message) = 0;

  // --- in ----------------------------------------------------------------------------------------

  // While this is false, the attempt must stop taking messages from the target.
  [[nodiscard]] virtual bool has_room() const = 0;
  // Copies and publishes a message at QoS 1, and repeats that while the broker refuses it. One with
  // an unfit topic becomes a dead letter. Returns its number, counted from 1 in each attempt.
  virtual std::uint64_t publish(const Incoming& message) = 0;
  // All messages up to this number are safe, and may be acknowledged to the target.
  [[nodiscard]] virtual std::uint64_t published() const = 0;
};

// An attempt returns success only after `wait` has returned false.
using Attempt = Result<void, Fault> (*)(const Definition& definition,
                                        const outbound::Credentials& credentials, Port& port);

}  // namespace godwit::connector
