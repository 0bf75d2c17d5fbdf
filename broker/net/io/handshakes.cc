#include "broker/net/io/handshakes.h"

#include "base/check.h"

namespace godwit::net {

using front::ConnectionIndex;

Handshakes::Place Handshakes::place_of(ConnectionIndex index) const {
  return {index, needs_.sockets.at(index).generation};
}

bool Handshakes::unfinished(const Place& place) const {
  const Socket& socket = needs_.sockets.at(place.index);
  return socket.generation == place.generation && socket.handshake != HandshakeState::kNone &&
         socket.state == SocketState::kOpen;
}

void Handshakes::opened(ConnectionIndex index, Instant now) {
  needs_.sockets.at(index).handshake = HandshakeState::kExpected;
  needs_.sockets.at(index).was_queued = false;
  deadlines_.push_back({add_saturating(now, settings_.deadline), place_of(index)});
}

bool Handshakes::may_step(ConnectionIndex index, Instant now) {
  Socket& socket = needs_.sockets.at(index);
  const bool has_begun = socket.handshake == HandshakeState::kBegun;
  const bool has_time = put_off_begun_.empty() && spent_ < kTimePerTurn;
  if (has_time && (has_begun || (queued_.empty() && pace_.allows_one()))) {
    return true;
  }
  needs_.sockets.set_reading(index, false);
  if (has_begun) {
    put_off_begun_.push_back(place_of(index));
  } else if (socket.handshake == HandshakeState::kExpected) {
    socket.handshake = HandshakeState::kQueued;
    socket.was_queued = true;
    queued_.push_back({place_of(index), now});
    needs_.probe.handshakes_waiting(queued_.size());
  }
  return false;
}

std::optional<ConnectionIndex> Handshakes::next_put_off(Instant now) {
  while (has_put_off() && spent_ < kTimePerTurn) {
    const bool has_begun = !put_off_begun_.empty();
    const Queued next = has_begun ? Queued{put_off_begun_.front(), now} : queued_.front();
    if (has_begun) {
      put_off_begun_.pop_front();
    } else {
      queued_.pop_front();
      needs_.probe.handshakes_waiting(queued_.size());
    }
    if (unfinished(next.place) && (has_begun || call(next, now))) {
      needs_.sockets.set_reading(next.place.index, true);
      return next.place.index;
    }
  }
  return std::nullopt;
}

bool Handshakes::call(const Queued& queued, Instant now) {
  const ConnectionIndex index = queued.place.index;
  const Socket& socket = needs_.sockets.at(index);
  const Duration waited = now - queued.since;
  if (socket.stream->answers_handshake() && socket.handle.is_closed_by_peer()) {
    patience_.hung_up(waited, now);
    needs_.probe.handshake_ended(HandshakeOutcome::kAbandoned);
  } else if (patience_.sends_away(waited, now)) {
    needs_.probe.handshake_ended(HandshakeOutcome::kLate);
  } else {
    patience_.served();
    deadlines_.push_back({add_saturating(now, settings_.deadline), queued.place, true});
    return true;
  }
  needs_.closer.failed(index);
  return false;
}

void Handshakes::stepping(ConnectionIndex index) {
  Socket& socket = needs_.sockets.at(index);
  if (socket.handshake == HandshakeState::kBegun) {
    return;
  }
  pace_.begin_one();
  make_room();
  socket.handshake = HandshakeState::kBegun;
  begun_.push_back(place_of(index));
}

void Handshakes::make_room() {
  if (begun_.size() < settings_.unfinished_max) {
    return;
  }
  // Ended handshakes are removed only here, where their number matters.
  std::erase_if(begun_, [this](const Place& place) { return !unfinished(place); });
  if (begun_.size() < settings_.unfinished_max) {
    return;
  }
  needs_.probe.handshake_ended(HandshakeOutcome::kCrowdedOut);
  needs_.closer.failed(begun_.front().index);
  begun_.pop_front();
}

void Handshakes::stepped(ConnectionIndex index, Duration spent) {
  spent_ += spent;
  Socket& socket = needs_.sockets.at(index);
  const bool ready = socket.stream == nullptr || socket.stream->ready();
  if (!ready || socket.state != SocketState::kOpen) {
    return;
  }
  socket.handshake = HandshakeState::kNone;
  needs_.probe.handshake_ended(HandshakeOutcome::kDone);
}

void Handshakes::expire(Instant now) {
  while (!deadlines_.empty() && deadlines_.front().at <= now) {
    const auto [at, place, after_queue] = deadlines_.front();
    deadlines_.pop_front();
    if (unfinished(place) && needs_.sockets.at(place.index).was_queued == after_queue) {
      needs_.probe.handshake_ended(HandshakeOutcome::kLate);
      needs_.closer.failed(place.index);
    }
  }
}

Instant Handshakes::next_deadline() const {
  return deadlines_.empty() ? kNever : deadlines_.front().at;
}

}  // namespace godwit::net
