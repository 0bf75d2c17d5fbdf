#include "broker/net/datagrams/datagrams.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/net/datagrams/dtls_server.h"

namespace godwit::net {

Datagrams::Datagrams(const Needs& needs, const DtlsLimits& limits, DatagramSetup setup)
    : needs_(needs),
      listeners_(std::move(setup.listeners)),
      queue_(needs.probe),
      dtls_(std::make_unique<DtlsServer>(
          DtlsServer::Needs{needs.gateway, queue_, needs.probe, needs.log}, limits)) {
  std::uint32_t key = kFirstKey;
  for (const UdpListener& listener : listeners_) {
    queue_.add(*listener.socket);
    // These are the poller's first sockets. Without room for them, it could serve no client.
    CHECK(needs_.poller.add(listener.socket->descriptor(), key, Interest::kRead));
    ++key;
  }
  set_contexts(setup.contexts);
  needs_.gateway.attach(*this);
}

Datagrams::~Datagrams() = default;

void Datagrams::set_contexts(const std::vector<std::shared_ptr<const TlsContext>>& by_listener) {
  if (is_stopped_) {
    return;
  }
  std::vector<std::shared_ptr<const TlsContext>> by_socket;
  by_socket.reserve(listeners_.size());
  for (const UdpListener& listener : listeners_) {
    by_socket.push_back(by_listener[listener.number]);
  }
  dtls_->set_contexts(std::move(by_socket));
}

void Datagrams::read(std::uint32_t key, Instant now) {
  const auto socket = static_cast<std::uint16_t>(key - kFirstKey);
  const bool has_dtls = dtls_->serves(socket);
  bool has_more = true;
  for (std::size_t reads = 0; reads < kReadsMax && has_more; ++reads) {
    const UdpSocket::Received received = listeners_[socket].socket->receive(needs_.probe);
    for (Datagram& datagram : received.datagrams) {
      datagram.peer.socket = socket;
      if (has_dtls) {
        dtls_->receive(datagram, now);
      } else {
        needs_.gateway.receive(datagram.peer, datagram.bytes);
      }
    }
    has_more = received.has_more;
  }
}

void Datagrams::shake_hands(Instant now, Duration time_left) {
  if (is_stopped_ || dtls_->next_deadline() > now) {
    return;
  }
  const Instant until = needs_.clock.now() + time_left;
  do {
    dtls_->step(now);
  } while (dtls_->next_deadline() <= now && needs_.clock.now() < until);
}

void Datagrams::flush(Instant now) {
  if (has_output()) {
    flush_at_ = queue_.flush() == SendQueue::Left::kBlocked ? now + kBlockedWait : Instant::min();
  }
}

Instant Datagrams::next_deadline() const {
  return std::min(has_output() ? flush_at_ : kNever, is_stopped_ ? kNever : dtls_->next_deadline());
}

void Datagrams::stop() {
  is_stopped_ = true;
  for (const UdpListener& listener : listeners_) {
    needs_.poller.remove(listener.socket->descriptor());
  }
}

void Datagrams::finish() {
  dtls_->close_all();
  while (queue_.flush() == SendQueue::Left::kMore) {
  }
}

void Datagrams::send(const gateway::DatagramPeer& peer, ByteView datagram) {
  if (dtls_->serves(peer.socket)) {
    dtls_->send(peer, datagram);
  } else {
    queue_.push(peer, datagram);
  }
}

gateway::DatagramPeerFacts Datagrams::facts_of(const gateway::DatagramPeer& peer) const {
  const UdpListener& listener = listeners_[peer.socket];
  const DtlsConnection* secure = dtls_->serves(peer.socket) ? &dtls_->connection_of(peer) : nullptr;
  return {.listener = listener.number,
          .answered_early = listener.answered_early,
          .address = address_text(peer),
          .proven_name = secure != nullptr ? secure->name() : std::string(),
          .certificate_chain = secure != nullptr ? secure->chain() : std::string()};
}

}  // namespace godwit::net
