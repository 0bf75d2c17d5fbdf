// Tracks connections whose handshakes (PROXY, TLS, WebSocket) are unfinished, with four limits:
//
//   time per turn    A TLS signature costs as much as a thousand messages. A turn spends about
//                    kTimePerTurn on handshakes, and the rest waits for the next turn. So a burst
//                    of handshakes delays a message by about that time, and still uses all idle
//                    time. Handshakes that have begun go first.
//   pace             While many clients wait for a session, no more handshakes begin than clients
//                    are admitted (io/pace.h).
//   timeout          A handshake must end within `deadline` after the accept, or after it leaves
//                    the queue. It may stay queued as long as clients are willing to wait
//                    (broker/front/connections/admission/patience.h).
//   number           At most `unfinished_max` handshakes run at a time. One more closes the oldest,
//                    which has waited longest for its client; an honest client answers at once.
//
// Owner and thread: the I/O thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "base/time.h"
#include "broker/front/common/ids.h"
#include "broker/front/connections/admission/patience.h"
#include "broker/net/io/pace.h"
#include "broker/net/probe.h"
#include "broker/net/sockets/closer.h"
#include "broker/net/sockets/socket_table.h"

namespace godwit::net {

struct HandshakeSettings {
  Duration deadline = std::chrono::seconds(5);
  std::size_t unfinished_max = 4'096;  // Limit per thread.
};

class Handshakes {
 public:
  struct Needs {
    SocketTable& sockets;
    Closer& closer;
    IoProbe& probe;
  };
  Handshakes(const Needs& needs, const HandshakeSettings& settings)
      : needs_(needs), settings_(settings), patience_(settings.deadline) {}

  // Registers a socket whose layers are not ready yet.
  void opened(front::ConnectionIndex index, Instant now);

  void begin_turn() { spent_ = Duration::zero(); }
  // The handshakes of DTLS get the rest of the turn's time.
  [[nodiscard]] Duration time_left() const { return kTimePerTurn - spent_; }
  void follow(std::optional<std::size_t> departures) { pace_.follow(departures); }
  // Returns whether the connection's input may be read in this turn. If not, it is postponed.
  [[nodiscard]] bool may_step(front::ConnectionIndex index, Instant now);
  // Returns the next postponed connection, if this turn has time left.
  [[nodiscard]] std::optional<front::ConnectionIndex> next_put_off(Instant now);
  // These are called before and after reading a connection's input; `spent` is the time it took.
  void stepping(front::ConnectionIndex index);
  void stepped(front::ConnectionIndex index, Duration spent);

  // Returns true if postponed handshakes can continue, so that the next turn is due at once.
  [[nodiscard]] bool has_put_off() const {
    return (!queued_.empty() && pace_.allows_one()) || !put_off_begun_.empty();
  }
  // Closes the connections whose handshake has timed out.
  void expire(Instant now);
  [[nodiscard]] Instant next_deadline() const;

 private:
  static constexpr Duration kTimePerTurn = std::chrono::milliseconds(1);

  struct Place {
    front::ConnectionIndex index;
    std::uint32_t generation;  // The slot's generation: the connection may have ended meanwhile.
  };
  struct Deadline {
    Instant at;
    Place place;
    bool after_queue = false;  // The deadline applies only if this equals Socket::was_queued.
  };
  struct Queued {
    Place place;
    Instant since;
  };

  [[nodiscard]] Place place_of(front::ConnectionIndex index) const;
  [[nodiscard]] bool unfinished(const Place& place) const;
  void make_room();
  // Lets a queued handshake begin. Returns false if the connection is closed instead.
  [[nodiscard]] bool call(const Queued& queued, Instant now);

  const Needs needs_;
  const HandshakeSettings settings_;
  Duration spent_ = Duration::zero();
  Pace pace_;
  front::Patience patience_;
  std::deque<Queued> queued_;        // Connections whose input has not been read at all.
  std::deque<Place> put_off_begun_;  // Begun handshakes go first, so that their work is not lost.
  std::deque<Deadline> deadlines_;   // Sorted, since all handshakes have the same timeout.
  std::deque<Place> begun_;          // Begun handshakes, oldest first; some have ended since.
};

}  // namespace godwit::net
