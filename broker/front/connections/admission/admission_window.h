// Decides how many sessions a front opens at a time, as a delay-based congestion window does.
//
// The window is counted in messages, because the cost of opening a session depends on how many
// queued messages the client gets. The window grows while shards reply about as fast as when idle,
// and shrinks when requests queue up. So it keeps both fast machines and slow disks busy without
// configuration.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace godwit::front {

class AdmissionWindow {
 public:
  // This many sessions may open at a time before their cost is known.
  static constexpr std::size_t kFirstSessions = 8;
  // The window holds at most this many sessions, in case expensive sessions follow cheap ones.
  static constexpr std::size_t kSessionsMax = 256;

  [[nodiscard]] std::size_t sessions() const;
  // Returns the time after which a request is assumed to wait for an election or a lease, and loses
  // its place in the window.
  [[nodiscard]] Duration overdue_after() const;
  [[nodiscard]] Duration latency() const { return latency_; }
  [[nodiscard]] double messages_a_session() const { return sent_ / opened_; }

  // Counts a queued message that is sent to a session that has just opened.
  void count_message(std::size_t bytes);
  struct Opening {
    Duration took;
    bool was_logged;  // A log entry was needed. Without one the leader replies much sooner.
    bool was_full;    // Other clients were waiting for a place.
  };
  void opened(const Opening& opening, Instant now);
  // Resets the window if the last connection storm is over.
  void rest_until(Instant now);

 private:
  // Opening a session costs as much as this many messages.
  static constexpr double kOpeningCost = 8;
  // The window holds at least this many messages, even if the broker is slow for other reasons.
  static constexpr double kMessagesMin = 1'000;
  static constexpr double kMessagesMax = 50'000;
  static constexpr double kFirstGuess = kMessagesMin / kFirstSessions - kOpeningCost;

  [[nodiscard]] double cost() const { return kOpeningCost + messages_a_session(); }
  void note_fastest(Duration took, Instant now);

  double messages_ = kMessagesMin;
  // These fields count recent sessions and their messages. Both decay with each further session.
  double opened_ = 1;
  double sent_ = kFirstGuess;
  Duration latency_{};  // Moving average of the time to open a session.
  Duration fastest_ = Duration::max();
  Instant fastest_at_ = Instant::min();
  Instant last_opened_ = Instant::min();
};

}  // namespace godwit::front
