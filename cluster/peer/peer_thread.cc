#include "cluster/peer/peer_thread.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "cluster/peer/wire/hello.h"

namespace godwit::peer {
namespace {

gpr_timespec due_after(Duration delay) {
  return gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                      gpr_time_from_nanos(delay.count(), GPR_TIMESPAN));
}

}  // namespace

ThreadGroup::ThreadGroup(std::size_t count, Random& its_random)
    : seats(count), random(its_random) {}

PeerThread::PeerThread(ThreadGroup& group, std::size_t number, const Settings& settings,
                       const Ports& ports)
    : group_(group), common_(settings, group.certificates, ports, *group.queues[number], number) {}

void PeerThread::start() {
  runner_.start(group_.threads.size() == 1 ? "peers" : "peers-" + std::to_string(common_.thread),
                [this] { run(); });
}

bool PeerThread::post(Send& send) {
  const std::size_t size = send.frames.size_bytes();
  if (group_.mail_bytes.fetch_add(size) > kMailBytesMax) {
    group_.mail_bytes -= size;
    return false;
  }
  Mail mail(std::move(send));
  if (!mailbox_.post(mail)) {
    send = std::get<Send>(std::move(mail));
    group_.mail_bytes -= size;
    return false;
  }
  return true;
}

std::future<void> PeerThread::close() {
  auto quiet = quiet_->get_future();
  static_cast<void>(mailbox_.post_always(Stop{}));
  return quiet;
}

// A last call may arrive until the server is down, and the peer thread has to end it before it can
// close the queue. No other thread rings the bell now, so this wake-up means "server is down".
void PeerThread::join() {
  bell_.wake();
  runner_.join();
}

void PeerThread::run() {
  wait_for_call();
  while (true) {
    const Instant next = common_.next_look;
    const gpr_timespec until =
        next == kNever ? gpr_inf_future(GPR_CLOCK_MONOTONIC)
                       : due_after(std::max(Duration::zero(), next - common_.clock.now()));
    void* tag = nullptr;
    bool ok = false;
    const auto status = common_.queue.AsyncNext(&tag, &ok, until);
    if (status == grpc::CompletionQueue::SHUTDOWN) {
      return;
    }
    if (status == grpc::CompletionQueue::GOT_EVENT) {
      auto* event = static_cast<Event*>(tag);
      if (const auto thread = event->passed_to()) {
        tell(*thread, Passed{event, ok});
      } else {
        event->happened(ok);
      }
    }
    if (const Instant now = common_.clock.now(); now >= common_.next_look) {
      look(now);
    }
    sweep();
  }
}

void PeerThread::look(Instant now) {
  common_.next_look = kNever;
  for (const auto& link : links_) {
    link->look(now);
  }
  for (const auto& stream : incoming_) {
    stream->look(now);
  }
  if (now >= next_pulse_) {
    pulse(now);
  }
  common_.look_at(next_pulse_);
}

void PeerThread::pulse(Instant now) {
  next_pulse_ = now + common_.settings.pulse_interval();
  for (const auto& link : links_) {
    link->pulse();
  }
  for (const auto& stream : incoming_) {
    stream->pulse();
  }
}

void PeerThread::sweep() {
  if (!std::exchange(common_.something_over, false)) {
    return;
  }
  std::erase_if(links_, [](const auto& link) { return link->is_over(); });
  sweep_incoming();
  if (stopping_ && !bell_pending_ && quiet_ && links_.empty() && lent_ == 0 &&
      std::ranges::all_of(incoming_, &IncomingStream::is_waiting)) {
    quiet_->set_value();
    quiet_.reset();
  }
  if (server_is_down_ && incoming_.empty()) {
    common_.queue.Shutdown();
  }
}

// --- mail ----------------------------------------------------------------------------------------

void PeerThread::on_mail(bool /*ok*/) {
  bell_pending_ = false;
  server_is_down_ = stopping_ && !quiet_;
  common_.something_over |= stopping_;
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
    std::visit([this](auto& mail) { this->take(mail); }, one);
  }
  mail_.clear();
}

void PeerThread::take(Send& send) {
  const std::size_t size = send.frames.size_bytes();
  group_.mail_bytes -= size;
  const auto link = std::ranges::find(links_, std::optional(send.to), &Link::node);
  if (size > common_.settings.batch_bytes_max) {
    common_.ended(send.to, send.stream, {&send.token, 1}, Outcome::kTooLarge);
  } else if (link == links_.end()) {
    common_.ended(send.to, send.stream, {&send.token, 1}, Outcome::kNotConnected);
  } else {
    (*link)->send(send.stream, send.token, std::move(send.frames).take());
  }
}

void PeerThread::take(Connect& list) {
  if (stopping_) {
    return;
  }
  Members& members = list.members;
  SeatsByAddress& others = list.seats;
  std::erase_if(others, [this](const auto& one) {
    return *one.second != common_.thread || !may_know(one.first);
  });
  // This thread judges only its own nodes, and whoever claims the address of this node.
  std::erase_if(members.all, [&](const Members::One& one) {
    return one.address != group_.address && !others.contains(one.address);
  });
  const bool is_renamed = members.self != common_.roster.self().node;
  common_.roster.expect(std::move(members));

  for (const auto& stream : incoming_) {
    stream->review(is_renamed);
  }
  for (const auto& link : links_) {
    if (!link->is_closed() && others.erase(link->address()) > 0) {
      link->review(is_renamed);
    } else {
      link->close();
    }
  }
  for (const auto& [other, seat] : others) {
    links_.push_back(std::make_unique<Link>(common_, other, seat));
  }
}

// Without certificates, only nodes on this machine are allowed.
bool PeerThread::may_know(const std::string& address) const {
  if (common_.settings.tls || is_loopback(address)) {
    return true;
  }
  common_.log.error("peer_needs_certificates", {{"address", address}});
  return false;
}

void PeerThread::take(const Stop& /*stop*/) {
  stopping_ = true;
  mailbox_.close();
  common_.something_over = true;
  for (const auto& link : links_) {
    link->close();
  }
  for (const auto& stream : incoming_) {
    stream->close();
  }
}

// --- incoming streams ----------------------------------------------------------------------------

void PeerThread::wait_for_call() {
  incoming_.push_back(std::make_unique<IncomingStream>(common_, *this, group_.service));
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

Result<Seat, Refusal> PeerThread::seat_of(const std::string& address) {
  Seat seat = group_.seats.take(address);
  if (group_.threads[*seat]->arriving_ >= kGreetingMax) {
    return fail(Refusal::kTooMany);
  }
  return seat;
}

void PeerThread::sweep_incoming() {
  for (auto& stream : incoming_) {
    if (stream->is_moving()) {
      const std::size_t thread = stream->depart();
      ++lent_;
      ++group_.threads[thread]->arriving_;
      tell(thread, std::exchange(stream, nullptr));
    } else if (stream->is_over()) {
      const std::size_t thread = stream->first_thread();
      stream.reset();
      if (thread != common_.thread) {
        tell(thread, LentIsOver{});
      }
    }
  }
  std::erase(incoming_, nullptr);
}

void PeerThread::tell(std::size_t thread, Note note) {
  group_.threads[thread]->notes_box_.post_always(std::move(note));
}

void PeerThread::on_notes(bool /*ok*/) {
  notes_box_.drain(notes_);
  for (Note& note : notes_) {
    if (const auto* passed = std::get_if<Passed>(&note)) {
      passed->event->happened(passed->ok);
    } else if (auto* stream = std::get_if<Lent>(&note)) {
      --arriving_;
      incoming_.emplace_back(std::move(*stream))->arrive(common_, stopping_);
    } else {
      --lent_;
      common_.something_over = true;
    }
  }
  notes_.clear();
}

}  // namespace godwit::peer
