#include "cluster/peer/peer_thread.h"

#include <absl/synchronization/mutex.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "cluster/peer/security/credentials.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::peer {
namespace {

gpr_timespec due_after(Duration delay) {
  return gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                      gpr_time_from_nanos(delay.count(), GPR_TIMESPAN));
}

// Replaces the 0 in "name:0" by the listening port.
void fill_in_port(std::string& address, int port) {
  if (address.ends_with(":0")) {
    address.pop_back();
    address += std::to_string(port);
  }
}

}  // namespace

Result<std::unique_ptr<PeerThread>> PeerThread::start(Settings settings, const Ports& ports) {
  if (!settings.tls && !is_loopback(settings.listen)) {
    return fail(
        Error{"peers: " + settings.listen +
              " is not on loopback, which needs certificates (docs/internals/peer-streams.md)"});
  }
  // Debian builds Abseil with its deadlock detector on, which looks up every lock that gRPC takes.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  std::unique_ptr<PeerThread> self(new PeerThread);
  grpc::ServerBuilder builder;
  if (settings.tls) {
    self->certificates_.renew(*settings.tls);
  }
  listen(builder, settings, self->certificates_, &self->port_);
  builder.RegisterAsyncGenericService(&self->service_);
  self->queue_ = builder.AddCompletionQueue();
  self->server_ = builder.BuildAndStart();
  if (!self->server_ || self->port_ == 0) {
    return fail(Error{"peers: cannot listen on " + settings.listen +
                      ": the address is in use or not of this machine, or a certificate is wrong"});
  }
  fill_in_port(settings.self.address, self->port_);
  self->common_ = std::make_unique<Common>(settings, self->certificates_, ports, *self->queue_);
  self->runner_.start("peers", [thread = self.get()] { thread->run(); });
  return self;
}

bool PeerThread::post(Send& send) {
  const std::size_t size = send.frames.size_bytes();
  if (mail_bytes_.fetch_add(size) > kMailBytesMax) {
    mail_bytes_ -= size;
    return false;
  }
  Mail mail(std::move(send));
  if (!mailbox_.post(mail)) {
    send = std::get<Send>(std::move(mail));
    mail_bytes_ -= size;
    return false;
  }
  return true;
}

void PeerThread::stop() {
  auto quiet = quiet_->get_future();
  static_cast<void>(mailbox_.post_always(Stop{}));
  quiet.wait();
  // A last call may arrive until the server is down, and the peer thread has to end it before it
  // can close the queue. No other thread calls wake() now, so this wake-up means "server is down".
  server_->Shutdown(std::chrono::system_clock::now());
  wake();
  runner_.join();
}

// The alarm is set in the past: gRPC rounds up to whole milliseconds and would otherwise wait.
void PeerThread::wake() {
  bell_.Set(queue_.get(), gpr_inf_past(GPR_CLOCK_MONOTONIC), mail_event_.tag());
}

void PeerThread::run() {
  wait_for_call();
  while (true) {
    const Instant next = common_->next_look;
    const gpr_timespec until =
        next == kNever ? gpr_inf_future(GPR_CLOCK_MONOTONIC)
                       : due_after(std::max(Duration::zero(), next - common_->clock.now()));
    void* tag = nullptr;
    bool ok = false;
    const auto status = queue_->AsyncNext(&tag, &ok, until);
    if (status == grpc::CompletionQueue::SHUTDOWN) {
      return;
    }
    if (status == grpc::CompletionQueue::GOT_EVENT) {
      static_cast<Event*>(tag)->happened(ok);
    }
    if (const Instant now = common_->clock.now(); now >= common_->next_look) {
      look(now);
    }
    sweep();
  }
}

void PeerThread::look(Instant now) {
  common_->next_look = kNever;
  for (const auto& link : links_) {
    link->look(now);
  }
  for (const auto& stream : incoming_) {
    stream->look(now);
  }
  if (now >= next_pulse_) {
    pulse(now);
  }
  common_->look_at(next_pulse_);
}

void PeerThread::pulse(Instant now) {
  next_pulse_ = now + common_->settings.pulse_interval();
  for (const auto& link : links_) {
    link->pulse();
  }
  for (const auto& stream : incoming_) {
    stream->pulse();
  }
}

void PeerThread::sweep() {
  if (!std::exchange(common_->something_over, false)) {
    return;
  }
  std::erase_if(links_, [](const auto& link) { return link->is_over(); });
  std::erase_if(incoming_, [](const auto& stream) { return stream->is_over(); });
  if (stopping_ && !bell_pending_ && quiet_ && links_.empty() &&
      std::ranges::all_of(incoming_, &IncomingStream::is_waiting)) {
    quiet_->set_value();
    quiet_.reset();
  }
  if (server_is_down_ && incoming_.empty()) {
    queue_->Shutdown();
  }
}

// --- mail ----------------------------------------------------------------------------------------

void PeerThread::on_mail(bool /*ok*/) {
  bell_pending_ = false;
  server_is_down_ = stopping_ && !quiet_;
  common_->something_over |= stopping_;
  take_mail();
  if (stopping_ && !bell_pending_) {
    // The mailbox is closed now. Mail posted before that has set the alarm, or is about to.
    take_mail();
  }
}

void PeerThread::take_mail() {
  mailbox_.drain(mail_);
  bell_pending_ = stopping_ && !mail_.empty();
  for (Mail& one : mail_) {
    std::visit([this](auto& mail) { take(mail); }, one);
  }
  mail_.clear();
}

void PeerThread::take(Send& send) {
  const std::size_t size = send.frames.size_bytes();
  mail_bytes_ -= size;
  const auto link = std::ranges::find(links_, std::optional(send.to), &Link::node);
  if (size > common_->settings.batch_bytes_max) {
    common_->ended(send.to, send.stream, {&send.token, 1}, Outcome::kTooLarge);
  } else if (link == links_.end()) {
    common_->ended(send.to, send.stream, {&send.token, 1}, Outcome::kNotConnected);
  } else {
    (*link)->send(send.stream, send.token, std::move(send.frames).take());
  }
}

void PeerThread::take(Members& members) {
  if (stopping_) {
    return;
  }
  std::erase_if(members.all, [this](const Members::One& one) {
    return one.address != address() && !may_know(one.address);
  });
  std::vector<std::string> others;
  for (const Members::One& one : members.all) {
    others.push_back(one.address);
  }
  std::erase(others, address());
  const bool is_renamed = members.self != common_->roster.self().node;
  common_->roster.expect(std::move(members));

  for (const auto& stream : incoming_) {
    stream->review(is_renamed);
  }
  for (const auto& link : links_) {
    if (!link->is_closed() && std::erase(others, link->address()) > 0) {
      link->review(is_renamed);
    } else {
      link->close();
    }
  }
  for (const std::string& other : others) {
    links_.push_back(std::make_unique<Link>(*common_, other));
  }
}

// Without certificates, only nodes on this machine are allowed.
bool PeerThread::may_know(const std::string& address) const {
  if (common_->settings.tls || is_loopback(address)) {
    return true;
  }
  common_->log.error("peer_needs_certificates", {{"address", address}});
  return false;
}

void PeerThread::take(const Stop& /*stop*/) {
  stopping_ = true;
  mailbox_.close();
  common_->something_over = true;
  for (const auto& link : links_) {
    link->close();
  }
  for (const auto& stream : incoming_) {
    stream->close();
  }
}

// --- incoming streams ----------------------------------------------------------------------------

void PeerThread::wait_for_call() {
  incoming_.push_back(std::make_unique<IncomingStream>(*common_, *this, service_));
}

Result<void, Refusal> PeerThread::called() {
  if (stopping_) {
    return fail(Refusal::kStopping);
  }
  wait_for_call();
  const auto greeting = std::ranges::count_if(incoming_, &IncomingStream::is_greeting);
  if (static_cast<std::size_t>(greeting) > kGreetingMax) {
    return fail(Refusal::kTooMany);
  }
  return {};
}

}  // namespace godwit::peer
