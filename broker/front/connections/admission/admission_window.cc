#include "broker/front/connections/admission/admission_window.h"

#include <algorithm>
#include <cmath>

namespace godwit::front {
namespace {

constexpr std::size_t kBytesAsOneMessage = 4'096;
// The cost of a session is averaged over about this many of the last sessions.
constexpr double kSessionsAveraged = 64;
constexpr double kFading = 1 - 1 / kSessionsAveraged;
constexpr Duration kOverdueMin = std::chrono::milliseconds(100);
constexpr Duration kOverdueMax = std::chrono::seconds(5);
// A connection storm is over when no session has opened for this long.
constexpr Duration kWindowRest = std::chrono::seconds(1);
// Disks and networks change, so the lowest latency is measured again after this time.
constexpr Duration kFastestValidity = std::chrono::minutes(10);
// A latency of twice the idle latency shows that the bottleneck is always busy.
constexpr double kTargetLatencies = 2;
// The window changes by at most this fraction per round trip.
constexpr double kWindowGain = 0.25;

}  // namespace

// A client with a small Receive Maximum gets its queue over several round trips, so the first
// sessions of a storm look cheaper than they are. Until the average has all its sessions, the
// missing ones count with the first guess, unless the others have cost more than that.
std::size_t AdmissionWindow::sessions() const {
  const double missing = kSessionsAveraged - opened_;
  const double cautious = kOpeningCost + (sent_ + missing * kFirstGuess) / kSessionsAveraged;
  const double sessions = messages_ / std::max(cost(), cautious);
  return std::clamp<std::size_t>(static_cast<std::size_t>(std::lround(sessions)), 1, kSessionsMax);
}

Duration AdmissionWindow::overdue_after() const {
  return std::clamp(4 * latency_, kOverdueMin, kOverdueMax);
}

void AdmissionWindow::count_message(std::size_t bytes) {
  sent_ += 1 + static_cast<double>(bytes) / kBytesAsOneMessage;
}

void AdmissionWindow::opened(const Opening& opening, Instant now) {
  last_opened_ = now;
  opened_ = opened_ * kFading + 1;
  sent_ *= kFading;
  const Duration overdue = overdue_after();
  latency_ += (std::min(opening.took, 2 * overdue) - latency_) / 8;
  if (!opening.was_logged || opening.took > overdue) {
    return;
  }
  note_fastest(opening.took, now);
  const double target = kTargetLatencies * static_cast<double>(fastest_.count() + 1);
  const double room = std::max(-1.0, 1 - static_cast<double>(opening.took.count()) / target);
  if (room < 0 || (opening.was_full && sessions() < kSessionsMax)) {
    const double step = kWindowGain * room * std::min(cost(), messages_);
    messages_ = std::clamp(messages_ + step, kMessagesMin, kMessagesMax);
  }
}

void AdmissionWindow::note_fastest(Duration took, Instant now) {
  if (took < fastest_ || now > fastest_at_ + kFastestValidity) {
    fastest_ = took;
    fastest_at_ = now;
  }
}

void AdmissionWindow::rest_until(Instant now) {
  if (now > last_opened_ + kWindowRest) {
    messages_ = kMessagesMin;
    opened_ = 1;
    sent_ = kFirstGuess;
    latency_ = {};
  }
}

}  // namespace godwit::front
