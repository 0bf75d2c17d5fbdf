// The queue of authenticated clients whose shard has not been asked for their session yet.
//
// Opening a session is the expensive part of a CONNECT: it needs a log entry, and all messages
// queued for the client are sent. So a front opens only a few sessions at a time
// (connections/admission/admission_window.h), in order of arrival. A waiting client costs only its
// connection, and nothing in any shard. docs/internals/overload.md explains the design.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <optional>
#include <unordered_map>
#include <vector>

#include "base/telemetry/log.h"
#include "broker/front/connections/admission/admission_report.h"
#include "broker/front/connections/admission/admission_window.h"
#include "broker/front/connections/admission/patience.h"
#include "broker/front/state/connection.h"

namespace godwit::front {

class Admission {
 public:
  // While this many clients wait, handshakes and password checks go no faster than the queue moves.
  static constexpr std::size_t kLongQueue = 64;

  Admission(ThreadIndex self, MetricSheet& metrics, const Log& log)
      : self_(self), report_(metrics, log) {}

  // Returns true if a client that arrives now is expected to be served before it gives up.
  // Otherwise counts the client as refused.
  [[nodiscard]] bool has_room_for(std::uint16_t keep_alive_seconds, Instant now);
  // Returns true if the session may be opened at once. Otherwise the client waits for `next`.
  [[nodiscard]] bool enter(ConnectionId connection, Instant now);

  struct Next {
    ConnectionId connection;
    bool is_too_late = false;  // The client is about to give up, and is to be refused.
  };
  // Removes the first client from the queue if it can be admitted or must be refused.
  [[nodiscard]] std::optional<Next> next(Instant now);
  [[nodiscard]] Instant next_deadline() const;

  // Records that the shard has opened the session, with or without an entry in its log.
  void opened(ConnectionId connection, Duration took, bool was_logged, Instant now);
  // Records that the shard has refused, or has opened a session for a connection that is gone.
  void answered(records::ConnectionNumber connection);
  // Counts a queued message that is sent to a new connection.
  void count_message(std::size_t bytes) { window_.count_message(bytes); }
  // Records that the client has closed its connection, in the queue or while its session opens.
  void hung_up(ConnectionId connection, Instant now);
  // Removes a connection that has ended, for any reason, from the queue.
  void forget(ConnectionId connection);

  [[nodiscard]] bool waits(ConnectionId connection) const {
    return places_.contains(connection.index.value());
  }
  // Returns the number of clients that have left the queue since the last call, or nothing if the
  // queue is short.
  [[nodiscard]] std::optional<std::size_t> take_departures();

 private:
  struct Waiting {
    ConnectionId connection;
    Instant since;
  };
  struct Opening {
    ConnectionId connection;
    Instant since;
    Duration waited;
  };

  [[nodiscard]] bool has_place() const { return opening_.size() < window_.sessions(); }
  [[nodiscard]] Duration overdue_after() const;
  void set_overdue_aside(Instant now);
  void measure_rate(Instant now);
  void leave_queue(std::list<Waiting>::iterator place);

  const ThreadIndex self_;
  AdmissionReport report_;
  AdmissionWindow window_;
  Patience patience_{std::chrono::seconds(1)};
  std::list<Waiting> queue_;
  std::unordered_map<std::uint32_t, std::list<Waiting>::iterator> places_;  // By connection index.
  std::vector<Opening> opening_;                                            // The oldest is first.
  std::vector<Opening> overdue_;  // Unanswered requests that no longer count against the window.
  std::size_t departures_ = 0;

  // These fields measure how fast the queue moves.
  Instant period_began_;
  std::size_t admitted_in_period_ = 0;
  std::optional<Duration> time_a_client_;  // Time per client; empty in the first period.
};

}  // namespace godwit::front
