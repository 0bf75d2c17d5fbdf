// A kind of connector is one function, an Attempt, which connects to the target and carries
// messages until something fails. Port is its view of the broker.
//
//   connect ─► ready ─► next … delivered or refused; publish … published; wait ─► a Fault
//
// After a fault the caller pauses and makes a new attempt, which gets every message that was
// neither delivered nor rejected again, in order. Thread: the connector's.
#pragma once

#include <poll.h>

#include <cstdint>
#include <optional>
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

// The target has refused one message.
struct Refusal {
  std::string_view why;   // It may quote the payload, and goes only into the dead letter.
  bool is_clear = false;  // The target names the message as the cause.
  // Without `tries_max`, the message has so many tries. With 0 a clear refusal counts at once, and
  // another never.
  std::uint16_t tries_by_default = 0;
};

// This is how an attempt goes on after a refusal.
enum class Sequel : std::uint8_t {
  kSettled,  // The message is a dead letter, and all others stay where they are.
  kAgain,    // The attempt must forget all messages that it has taken, and take them anew.
  kStop,     // It must end with a fault.
};

// A kind keeps here how far it has read, if its target does not. A change is stored within about a
// second.
class Bookmarks {
 public:
  virtual ~Bookmarks() = default;
  [[nodiscard]] virtual std::optional<std::uint64_t> find(std::string_view name) const = 0;
  virtual void set(std::string_view name, std::uint64_t value) = 0;
  [[nodiscard]] virtual bool are_stored() const = 0;
};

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
  // Reports a new connection over which messages may go out already. `ready` implies the first.
  virtual void connected() = 0;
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
  // The target needs no such message. It counts as delivered, but shows nothing about the target.
  virtual void left_out(const Outgoing& message) = 0;
  // The target would take this witness, but nothing was stored.
  virtual void tried(const Outgoing& witness) = 0;
  // The message cannot be sent to this target, and becomes a dead letter.
  virtual void reject(const Outgoing& message, std::string_view why) = 0;
  [[nodiscard]] virtual Sequel refused(const Outgoing& message, const Refusal& refusal) = 0;
  // Says whether a dead letter is not yet on disk. Until then its message may come again.
  [[nodiscard]] virtual bool is_rejecting() const = 0;
  // Returns the sequence that this owner has seen delivered last, or 0.
  [[nodiscard]] virtual std::uint64_t last_delivered() const = 0;
  // With `copy_retained`, says whether the messages from before `connected` have gone out.
  [[nodiscard]] virtual bool has_caught_up() const = 0;
  // Ends the attempt for `out` alone, which must forget its messages. Returns when it may begin
  // again, and then calls `ready`.
  [[nodiscard]] virtual Instant out_has_failed(const Fault& fault) = 0;

  // --- in ----------------------------------------------------------------------------------------

  // While this is false, the attempt must stop taking messages from the target.
  [[nodiscard]] virtual bool has_room() const = 0;
  // Copies and publishes a message, and repeats that while the broker refuses it. One with
  // an unfit topic becomes a dead letter. Returns its number, counted from 1 in each attempt.
  virtual std::uint64_t publish(const Incoming& message) = 0;
  // All messages up to this number are safe, and may be acknowledged to the target.
  [[nodiscard]] virtual std::uint64_t published() const = 0;
  // Says whether messages of an earlier attempt still wait for the broker.
  [[nodiscard]] virtual bool has_earlier_incoming() const = 0;
  // Shows how many messages wait at the target.
  virtual void show_lag(std::uint64_t messages) = 0;
  // These numbers last as long as the connector's queue.
  [[nodiscard]] virtual Bookmarks& bookmarks() = 0;
};

// An attempt returns success only after `wait` has returned false.
using Attempt = Result<void, Fault> (*)(const Definition& definition,
                                        const outbound::Credentials& credentials, Port& port);

}  // namespace godwit::connector
