#include "cluster/peer/peers.h"

#include <utility>

#include "base/check.h"
#include "cluster/peer/peer_thread.h"

namespace godwit::peer {

Result<std::unique_ptr<Peers>> Peers::start(const Settings& settings, const Ports& ports) {
  auto thread = PeerThread::start(settings, ports);
  if (!thread) {
    return fail(thread.error());
  }
  return std::unique_ptr<Peers>(new Peers(*std::move(thread)));
}

Peers::Peers(std::unique_ptr<PeerThread> thread) : thread_(std::move(thread)) {}

Peers::~Peers() { stop(); }

const std::string& Peers::address() const { return thread_->address(); }

int Peers::port() const { return thread_->port(); }

void Peers::renew(Tls tls) { thread_->renew(std::move(tls)); }

void Peers::connect(Members members) { thread_->connect(std::move(members)); }

bool Peers::send(NodeId to, StreamKind stream, SendToken token, Frames& frames) {
  CHECK(!frames.empty());
  PeerThread::Send send{to, stream, token, std::move(frames)};
  const bool posted = thread_->post(send);
  if (!posted) {
    frames = std::move(send.frames);
  }
  return posted;
}

void Peers::stop() {
  if (!std::exchange(stopped_, true)) {
    thread_->stop();
  }
}

}  // namespace godwit::peer
