// Common is the state that all streams of a peer thread share. It is private to the room, and only
// that thread uses it.
#pragma once

#include <grpcpp/completion_queue.h>
#include <algorithm>
#include <span>

#include "cluster/peer/peers.h"
#include "cluster/peer/probe.h"
#include "cluster/peer/security/certificates.h"
#include "cluster/peer/security/roster.h"
#include "cluster/peer/support/repeat_filter.h"

namespace godwit::peer {

struct Common {
  Common(const Settings& its_settings, const Certificates& its_certificates, const Ports& ports,
         grpc::ServerCompletionQueue& its_queue, std::size_t its_thread)
      : thread(its_thread),
        settings(its_settings),
        certificates(its_certificates),
        queue(its_queue),
        receiver(ports.receiver),
        clock(ports.clock),
        random(ports.random),
        log(ports.log),
        probe(ports.metrics),
        roster(settings.self) {}

  const std::size_t thread;
  const Settings settings;
  const Certificates& certificates;
  grpc::ServerCompletionQueue& queue;
  Receiver& receiver;
  Clock& clock;
  Random& random;
  const Log log;
  Probe probe;
  Roster roster;
  RepeatFilter refusals;

  // Returns this node's encoded Hello.
  [[nodiscard]] Bytes hello() const {
    return encode({.identity = roster.self(), .credit_bytes = settings.credit_bytes});
  }
  // Returns whether a node that was accepted as `as` would be accepted as that again.
  [[nodiscard]] bool still_accepts(const Identity& other, NodeId as) const {
    const auto accepted = roster.judge(other, std::nullopt);
    return accepted && accepted->as == as;
  }

  [[nodiscard]] bool has_pulses_with(const Identity& other) const {
    return std::min(settings.self.versions.max, other.versions.max) >= kPulseVersion;
  }

  // At this time, all links and incoming streams check their deadlines.
  Instant next_look = kNever;
  void look_at(Instant when) { next_look = std::min(next_look, when); }
  Instant look_after(Duration delay) {
    const Instant when = clock.now() + delay;
    look_at(when);
    return when;
  }

  // A link or a stream has ended and may be destroyed, or has to move, though not in its own
  // callback.
  bool something_over = false;

  // Counts and logs a refusal. `address` is the one in the Hello, or the one that was dialed.
  void refused(Refusal why, std::string_view address, StreamKind stream);
  // Reports the outcome of these sends to the Receiver.
  void ended(NodeId to, StreamKind stream, std::span<const SendToken> tokens, Outcome outcome);
};

}  // namespace godwit::peer
