#include "broker/front/connections/admission/admission.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {
namespace {

// The rate is averaged over this period, which is longer than an election and a lease.
constexpr Duration kRatePeriod = std::chrono::seconds(10);

// An unanswered request is forgotten after the default of SessionLimits::session_deadline.
constexpr Duration kOverdueForgotten = std::chrono::seconds(15);

// Client libraries wait for CONNACK for 30 to 60 seconds, or for their keep alive. A client without
// a keep alive has stated no timeout.
Duration stated_patience(std::uint16_t keep_alive_seconds) {
  constexpr std::uint16_t kUsualSeconds = 60;
  return keep_alive_seconds == 0
             ? Duration::max()
             : Duration(std::chrono::seconds(std::max(keep_alive_seconds, kUsualSeconds)));
}

}  // namespace

bool Admission::has_room_for(std::uint16_t keep_alive_seconds, Instant now) {
  if (queue_.empty() || !time_a_client_) {
    return true;
  }
  const Duration wait = *time_a_client_ * static_cast<Duration::rep>(queue_.size());
  if (wait <= std::min(stated_patience(keep_alive_seconds), patience_.limit(now))) {
    return true;
  }
  report_.refused();
  return false;
}

bool Admission::enter(ConnectionId connection, Instant now) {
  if (queue_.empty()) {
    set_overdue_aside(now);
    if (opening_.empty()) {
      window_.rest_until(now);
    }
    if (has_place() || planted(Mutant::kAdmitsEverybody)) {
      opening_.push_back({connection, now, {}});
      return true;
    }
    period_began_ = now;
    admitted_in_period_ = 0;
    time_a_client_.reset();
  }
  places_[connection.index.value()] = queue_.insert(queue_.end(), {connection, now});
  report_.waiting(queue_.size());
  return false;
}

std::optional<Admission::Next> Admission::next(Instant now) {
  if (queue_.empty()) {
    report_.nobody_waits();
    return std::nullopt;
  }
  set_overdue_aside(now);
  measure_rate(now);
  const Waiting first = queue_.front();
  const Duration waited = now - first.since;
  report_.first_waits(waited, window_, now);
  if (patience_.sends_away(waited, now)) {
    leave_queue(queue_.begin());
    report_.refused();
    return Next{first.connection, true};
  }
  if (!has_place()) {
    return std::nullopt;
  }
  leave_queue(queue_.begin());
  opening_.push_back({first.connection, now, waited});
  ++admitted_in_period_;
  report_.admitted(waited);
  return Next{first.connection};
}

Instant Admission::next_deadline() const {
  if (queue_.empty()) {
    return kNever;
  }
  return has_place() ? Instant::min() : opening_.front().since + overdue_after();
}

// All overdue requests may be answered at the same moment, so the timeout grows with each full
// window of overdue requests.
Duration Admission::overdue_after() const {
  const auto windows = static_cast<Duration::rep>(overdue_.size() / window_.sessions());
  return window_.overdue_after() * (1 + windows);
}

void Admission::set_overdue_aside(Instant now) {
  const auto first_since = [](std::vector<Opening>& all, Instant time) {
    return std::ranges::find_if(all, [&](const Opening& opening) { return opening.since > time; });
  };
  overdue_.erase(overdue_.begin(), first_since(overdue_, now - kOverdueForgotten));
  const auto end = first_since(opening_, now - overdue_after());
  report_.overdue(static_cast<std::size_t>(end - opening_.begin()));
  overdue_.insert(overdue_.end(), opening_.begin(), end);
  opening_.erase(opening_.begin(), end);
}

void Admission::measure_rate(Instant now) {
  if (now >= period_began_ + kRatePeriod) {
    const std::size_t admitted = std::max<std::size_t>(1, std::exchange(admitted_in_period_, 0));
    time_a_client_ = (now - std::exchange(period_began_, now)) / admitted;
  }
}

void Admission::opened(ConnectionId connection, Duration took, bool was_logged, Instant now) {
  answered(number_of(self_, connection));
  patience_.served();
  window_.opened({.took = took, .was_logged = was_logged, .was_full = !queue_.empty()}, now);
  report_.window_is(window_.sessions());
}

void Admission::answered(records::ConnectionNumber connection) {
  const auto is_it = [&](const Opening& opening) {
    return number_of(self_, opening.connection) == connection;
  };
  if (const auto found = std::ranges::find_if(opening_, is_it); found != opening_.end()) {
    opening_.erase(found);
  } else {
    std::erase_if(overdue_, is_it);
  }
}

void Admission::hung_up(ConnectionId connection, Instant now) {
  const auto opening = std::ranges::find(opening_, connection, &Opening::connection);
  if (opening != opening_.end()) {
    patience_.hung_up(opening->waited + (now - opening->since), now);
  } else if (const auto place = places_.find(connection.index.value()); place != places_.end()) {
    report_.abandoned();
    // A client that disconnects far from the head of the queue delays no other, so it is ignored.
    const Duration waited = now - place->second->since;
    if (waited >= (now - queue_.front().since) * 3 / 4) {
      patience_.hung_up(waited, now);
    }
  }
}

// A session that is being opened keeps its place in the window: its shard still does the work.
void Admission::forget(ConnectionId connection) {
  if (const auto place = places_.find(connection.index.value()); place != places_.end()) {
    leave_queue(place->second);
  }
}

void Admission::leave_queue(std::list<Waiting>::iterator place) {
  places_.erase(place->connection.index.value());
  queue_.erase(place);
  ++departures_;
  report_.waiting(queue_.size());
}

std::optional<std::size_t> Admission::take_departures() {
  const std::size_t departures = std::exchange(departures_, 0);
  return queue_.size() < kLongQueue ? std::nullopt : std::optional(departures);
}

}  // namespace godwit::front
