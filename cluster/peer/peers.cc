#include "cluster/peer/peers.h"

#include <absl/synchronization/mutex.h>

#include <chrono>
#include <utility>

#include "base/check.h"
#include "cluster/peer/peer_thread.h"
#include "cluster/peer/security/credentials.h"

namespace godwit::peer {
namespace {

// Replaces the 0 in "name:0" by the listening port.
void fill_in_port(std::string& address, int port) {
  if (address.ends_with(":0")) {
    address.pop_back();
    address += std::to_string(port);
  }
}

}  // namespace

Result<std::unique_ptr<Peers>> Peers::start(const Settings& settings, const Ports& ports) {
  CHECK(settings.threads > 0);
  if (!settings.tls && !is_loopback(settings.listen)) {
    return fail(
        Error{"peers: " + settings.listen +
              " is not on loopback, which needs certificates (docs/internals/peer-streams.md)"});
  }
  // Debian builds Abseil with its deadlock detector on, which looks up every lock that gRPC takes.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  auto group = std::make_unique<ThreadGroup>(settings.threads, ports.random);
  grpc::ServerBuilder builder;
  if (settings.tls) {
    group->certificates.renew(*settings.tls);
  }
  listen(builder, settings, group->certificates, &group->port);
  builder.RegisterAsyncGenericService(&group->service);
  for (std::size_t number = 0; number < settings.threads; ++number) {
    group->queues.push_back(builder.AddCompletionQueue());
  }
  group->server = builder.BuildAndStart();
  if (!group->server || group->port == 0) {
    return fail(Error{"peers: cannot listen on " + settings.listen +
                      ": the address is in use or not of this machine, or a certificate is wrong"});
  }
  Settings bound = settings;
  fill_in_port(bound.self.address, group->port);
  group->address = bound.self.address;
  const Ports shared{ports.receiver, ports.clock, group->random, ports.log, ports.metrics};
  for (std::size_t number = 0; number < settings.threads; ++number) {
    group->threads.push_back(std::make_unique<PeerThread>(*group, number, bound, shared));
  }
  for (const auto& thread : group->threads) {
    thread->start();
  }
  return std::unique_ptr<Peers>(new Peers(std::move(group)));
}

Peers::Peers(std::unique_ptr<ThreadGroup> group) : group_(std::move(group)) {}

Peers::~Peers() { stop(); }

const std::string& Peers::address() const { return group_->address; }

int Peers::port() const { return group_->port; }

void Peers::renew(Tls tls) { group_->certificates.renew(std::move(tls)); }

void Peers::connect(Members members) {
  const std::lock_guard lock(group_->connect_mutex);
  SeatsByAddress seats = group_->seats.take_all(members, address());
  const PeerThread::Connect list{std::move(members), std::move(seats)};
  for (const auto& thread : group_->threads) {
    thread->connect(list);
  }
}

bool Peers::send(NodeId to, StreamKind stream, SendToken token, Frames& frames) {
  CHECK(!frames.empty());
  PeerThread::Send send{to, stream, token, std::move(frames)};
  const bool posted = group_->threads[group_->seats.thread_of(to)]->post(send);
  if (!posted) {
    frames = std::move(send.frames);
  }
  return posted;
}

bool Peers::run_for(NodeId to, std::function<void()> task) {
  return group_->threads[group_->seats.thread_of(to)]->post(std::move(task));
}

void Peers::stop() {
  if (std::exchange(stopped_, true)) {
    return;
  }
  std::vector<std::future<void>> closed;
  closed.reserve(group_->threads.size());
  for (const auto& thread : group_->threads) {
    closed.push_back(thread->close());
  }
  for (const auto& one : closed) {
    one.wait();
  }
  group_->server->Shutdown(std::chrono::system_clock::now());
  for (const auto& thread : group_->threads) {
    thread->join();
  }
}

}  // namespace godwit::peer
