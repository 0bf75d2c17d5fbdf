// Decides how many sessions a front opens at a time, as a delay-based congestion window does.
//
// The window is counted in messages, because a session costs what it is sent when it opens. It
// grows while shards answer about as quickly as they do at rest, and shrinks when they queue. So
// fast machines and slow disks both get the window that keeps them busy, and nobody configures it.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace godwit::front {

class AdmissionWindow {
 public:
  // This many may open at once before anything is known of them.
  static constexpr std::size_t kFirstSessions = 8;
  // The window holds no more, in case light sessions are followed by heavy ones.
  static constexpr std::size_t kSessionsMax = 256;

  [[nodiscard]] std::size_t sessions() const;
  // An opening that takes longer waits for an election or a lease, and gives up its place.
  [[nodiscard]] Duration overdue_after() const;
  [[nodiscard]] Duration latency() const { return latency_; }
  [[nodiscard]] double messages_a_session() const { return sent_ / opened_; }

  // A session that has just opened is sent a message that had waited for it.
  void count_message(std::size_t bytes);
  struct Opening {
    Duration took;
    bool was_logged;  // The shard's log was needed. A leader alone answers much sooner.
    bool was_full;    // Others waited for a place.
  };
  void opened(const Opening& opening, Instant now);
  // Forgets the last storm if it is over.
  void rest_until(Instant now);

 private:
  // An opening costs as much as this many messages.
  static constexpr double kOpeningCost = 8;
  // A broker that is slow for other reasons still admits this much in each round trip.
  static constexpr double kMessagesMin = 1'000;
  static constexpr double kMessagesMax = 50'000;
  static constexpr double kFirstGuess = kMessagesMin / kFirstSessions - kOpeningCost;

  [[nodiscard]] double cost() const { return kOpeningCost + messages_a_session(); }
  void note_fastest(Duration took, Instant now);

  double messages_ = kMessagesMin;
  // These count recent sessions and what they were sent. Both fade with each further session.
  double opened_ = 1;
  double sent_ = kFirstGuess;
  Duration latency_{};  // This is a moving average.
  Duration fastest_ = Duration::max();
  Instant fastest_at_ = Instant::min();
  Instant last_opened_ = Instant::min();
};

}  // namespace godwit::front
