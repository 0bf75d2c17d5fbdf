// Detects that a client has hung up while it waits for its password check or for admission. The
// front reads no packets of such a client, so the normal read path does not notice it.
#include <sys/ioctl.h>

#include "broker/net/io/io_thread.h"

namespace godwit::net {

using front::ConnectionIndex;

namespace {

// A DISCONNECT fits into this many bytes, and every PUBLISH is longer.
constexpr std::size_t kDisconnectBytes = 4;
// A client that has sent more packets after its CONNECT is checked for a hang-up at this interval.
constexpr Duration kUnreadLoginLook = std::chrono::seconds(5);

bool has_peer_closed(const Socket& socket) {
  return socket.stream_over || socket.handle.is_closed_by_peer();
}

}  // namespace

// A client may send a PUBLISH after its CONNECT and close without waiting for a reply. Such a
// client is still served if its wait ends soon.
void IoThread::watch_login(ConnectionIndex index, bool hung_up, front::Turn& turn) {
  const Socket& socket = sockets_.at(index);
  const auto has_said_more = [&] { return socket.rest.size() > kDisconnectBytes; };
  const front::ConnectionId id = needs_.front.at(index).id;
  if (!hung_up && !has_said_more() && !socket.stream_over) {
    read(index, turn);
  }
  if (hung_up) {
    closer_.failed(index);
  } else if (socket.stream_over && !has_said_more()) {
    closer_.stream_ended(index);
  }
  if (socket.state != SocketState::kOpen) {
    needs_.authentication.withdraw(id, *this);
  } else if (has_said_more()) {
    sockets_.set_reading(index, false);
    unread_logins_.push_back({turn.now + kUnreadLoginLook, id});
  }
}

// Ends the waiting connections that their clients have closed. Otherwise they would pile up in a
// long queue, and an abandoned CONNECT would take the session over from a newer connection.
void IoThread::look_at_unread_logins(Instant now) {
  while (!unread_logins_.empty() && unread_logins_.front().due <= now) {
    const front::ConnectionId id = unread_logins_.front().connection;
    unread_logins_.pop_front();
    if (!needs_.front.waits_outside(id) || sockets_.at(id.index).state != SocketState::kOpen) {
      continue;
    }
    if (has_peer_closed(sockets_.at(id.index))) {
      closer_.failed(id.index);
      needs_.authentication.withdraw(id, *this);
    } else {
      unread_logins_.push_back({now + kUnreadLoginLook, id});
    }
  }
}

// Returns true if the peer has closed and has sent at most a DISCONNECT after its CONNECT. That
// CONNECT would only take the session over from a newer connection of the same client.
bool IoThread::has_given_up(ConnectionIndex index) const {
  if (!sockets_.has(index)) {
    return false;
  }
  const Socket& socket = sockets_.at(index);
  int unread = 0;
  return has_peer_closed(socket) && ioctl(socket.handle.descriptor(), FIONREAD, &unread) == 0 &&
         socket.rest.size() + static_cast<std::size_t>(unread) <= kDisconnectBytes;
}

}  // namespace godwit::net
