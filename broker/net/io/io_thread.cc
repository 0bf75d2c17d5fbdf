#include "broker/net/io/io_thread.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "base/check.h"

namespace godwit::net {

using front::ConnectionIndex;

namespace {

bool is_slowed_after_close(const front::Connection& connection, bool hung_up) {
  return hung_up && (connection.is_metered || connection.waits_for_drain) &&
         connection.is_held_back();
}

}  // namespace

IoThread::IoThread(IoThreadSettings settings, const Needs& needs)
    : settings_(std::move(settings)),
      needs_(needs),
      log_(needs.log.with("thread", std::to_string(settings_.self.value()))),
      probe_(needs.metrics, settings_.self),
      mailbox_(settings_.mailbox_items_max, poller_.waker()),
      stream_buffers_(settings_.read_buffer_bytes),
      gateways_(settings_.gateways, needs.front, needs.metrics,
                [this](front::ConnectionId id) { needs_.authentication.withdraw(id, *this); }),
      sockets_(poller_),
      closer_({needs.front, gateways_, sockets_, probe_}, settings_.close_grace),
      reader_(
          {needs.front, gateways_, sockets_, closer_, stream_buffers_, needs.clock, probe_, log_},
          settings_.read_buffer_bytes),
      flusher_({needs.front, gateways_, sockets_, closer_, stream_buffers_, needs.clock, probe_}),
      handshakes_({sockets_, closer_, probe_}, settings_.handshakes),
      working_since_(needs.clock.now()) {}

IoThread::~IoThread() { runner_.join(); }

void IoThread::start() {
  CHECK(mailboxes_.size() > settings_.self.value());
  runner_.start("io-" + std::to_string(settings_.self.value()), [this] {
    while (turn()) {
    }
  });
}

bool IoThread::turn(Duration longest) {
  // A stalled thread sleeps here: unread input of clients would end the poller's wait at once.
  if (stalled_) {
    std::this_thread::sleep_for(kStalledWait);
  }
  const Instant idle_from = needs_.clock.now();
  probe_.worked(idle_from - working_since_);
  const Poller::Wait woken = poller_.wait(wait_time(idle_from, longest), events_max_);
  if (woken.alarm) {
    alarm_at_ = kNever;
  }
  front::Turn turn{needs_.clock.now()};
  working_since_ = turn.now;
  // Shard answers that are left from a stalled turn come first: other threads may already know the
  // results and send mail about them.
  hear_shards(turn);
  flusher_.begin_turn();
  handshakes_.begin_turn();
  // Held-back input arrived earlier, so it comes before new input and before the end of input.
  const bool resumed = resume_held_back(turn);
  shake_hands_put_off(turn);
  // Held-back input has its own time budget, so the time for events starts now.
  handle(woken.events, resumed ? needs_.clock.now() : turn.now, turn);
  if (datagrams_ != nullptr && !stalled_) {
    gateways_.clients().set_now(turn.now);
    datagrams_->shake_hands(turn.now, handshakes_.time_left());
  }
  // Socket slots are filled only from here on, so no event of this wait can refer to a new
  // connection. With a reduced events_max_, the mailbox's wake-up may be among the events not yet
  // reported.
  mail_due_ = mail_due_ || woken.rung || events_max_ < Poller::kEventsMax;
  // A gateway's request must not overtake the mail of one that another thread has answered, even if
  // the wake-up for that mail is late.
  mail_due_ = mail_due_ || (mailboxes_.size() > 1 && turn.now >= gateways_.next_deadline());
  if (mail_due_) {
    take_mail(turn);
  }
  accept_arrivals(turn);
  turn.now = needs_.clock.now();
  if (!stalled_ && turn.now >= gateways_.next_deadline()) {
    gateways_.advance(turn);
  }
  needs_.front.tick(turn);
  closer_.expire(turn.now);
  handshakes_.expire(turn.now);
  look_at_unread_logins(turn.now);
  finish_turn(turn);
  pace_newcomers();
  if (phase_ == Phase::kDraining) {
    end_if_drained(turn.now);
  }
  return phase_ != Phase::kDone;
}

Duration IoThread::wait_time(Instant now, Duration longest) {
  // Mail that has waited for the end of a long fan-out causes no new wake-up.
  const bool mail_can_go_on = mail_due_ && needs_.front.wants_mail();
  if (stalled_ || !resumable_.empty() || handshakes_.has_put_off() || mail_can_go_on ||
      !arrivals_.empty()) {
    return Duration::zero();
  }
  const Instant due =
      std::min({needs_.front.next_deadline(), closer_.next_deadline(), handshakes_.next_deadline(),
                unread_logins_.empty() ? kNever : unread_logins_.front().due, drained_by_,
                datagrams_ == nullptr ? kNever : datagrams_->next_deadline(),
                needs_.shards.next_deadline(), gateways_.next_deadline()});
  // An earlier alarm stays set: it costs only one turn, and deadlines mostly move later.
  if (due == kNever || alarm_at_ <= due) {
    return longest;
  }
  if (due <= now) {
    return Duration::zero();
  }
  poller_.set_alarm(due - now);
  alarm_at_ = due;
  return longest;
}

bool IoThread::is_over_time(std::size_t handled, Instant since) const {
  return handled % kEventsBetweenLooks == 0 && handled > 0 &&
         needs_.clock.now() > since + kHandlingTimeMax;
}

void IoThread::handle(std::span<const Poller::Event> events, Instant since, front::Turn& turn) {
  std::size_t offset = 0;
  if (const auto key = std::exchange(put_off_, std::nullopt)) {
    // The event that the last turn postponed is reported again and goes first.
    const auto first = std::ranges::find(events, *key, &Poller::Event::key);
    offset = first == events.end() ? 0 : static_cast<std::size_t>(first - events.begin());
  }
  for (std::size_t count = 0; count < events.size(); ++count) {
    const Poller::Event& event = events[(offset + count) % events.size()];
    if (is_over_time(count, since)) {
      put_off_ = event.key;
      if (events.size() == events_max_) {
        events_max_ = count;
      }
      return;
    }
    handle(event, turn);
    flush_if_much(turn);
  }
  if (events_max_ < Poller::kEventsMax && needs_.clock.now() < since + kHandlingTimeMax / 2) {
    events_max_ = std::min(2 * events_max_, Poller::kEventsMax);
  }
}

void IoThread::handle(const Poller::Event& event, front::Turn& turn) {
  if (Datagrams::has_key(event.key)) {
    if (!stalled_) {
      gateways_.clients().set_now(turn.now);
      datagrams_->read(event.key, turn.now);
    }
    return;
  }
  const ConnectionIndex index(event.key);
  const Socket& socket = sockets_.at(index);
  // Each step may close the connection.
  if (event.writable && socket.state != SocketState::kFree && !stalled_) {
    flusher_.writable(index, turn);
    // Reading may have been paused because the stream had too much unsent output.
    if (socket.stream != nullptr && socket.state == SocketState::kOpen) {
      sockets_.set_reading(index, true);
    }
  }
  if (event.readable || event.hung_up) {
    handle_readable(index, event.hung_up, turn);
  }
}

void IoThread::handle_readable(ConnectionIndex index, bool hung_up, front::Turn& turn) {
  const Socket& socket = sockets_.at(index);
  switch (socket.state) {
    case SocketState::kFree:
    case SocketState::kLost:
      return;
    case SocketState::kClosing:
    case SocketState::kLingering:
      if (hung_up) {
        closer_.failed(index);
      } else {
        closer_.discard_input(index);
      }
      return;
    case SocketState::kOpen:
      break;
  }
  if (stalled_) {
    needs_.front.note_unread(index, turn);
    return;
  }
  const bool stream_full =
      socket.stream != nullptr && socket.stream->unsent().size() > kStreamUnsentMax;
  if (!stream_full && needs_.front.wants_input(index)) {
    if (socket.handshake == HandshakeState::kNone) {
      if (!resumable_.empty()) {
        reader_.resume(index, turn);  // Held-back input may not have been parsed yet.
      }
      if (socket.state == SocketState::kOpen && needs_.front.wants_input(index)) {
        read(index, turn);
      }
    } else if (hung_up) {
      closer_.failed(index);  // The peer is gone, so the handshake cannot finish.
    } else if (handshakes_.may_step(index, turn.now)) {
      shake_hands(index, turn);
    }
  } else if (needs_.front.at(index).waits_for_turn()) {
    // The input resumes within a few turns, which do not sleep. A hang-up is handled only then.
  } else if (!stream_full && needs_.front.waits_outside(needs_.front.at(index).id)) {
    watch_login(index, hung_up, turn);
  } else if (is_slowed_after_close(needs_.front.at(index), hung_up)) {
    sockets_.set_muted(index, true);  // What the peer has sent is still read, at its rate.
  } else if (hung_up) {
    closer_.failed(index);
  } else {
    // Reading is turned off only when input arrives. Most clients send nothing before their
    // CONNACK, so they cost no system call.
    sockets_.set_reading(index, false);
  }
}

void IoThread::read(ConnectionIndex index, front::Turn& turn) {
  reader_.read(index, turn);
  const Socket& socket = sockets_.at(index);
  if (socket.stream == nullptr || socket.stream->unsent().empty()) {
    return;
  }
  post_mail();  // Mail goes first, as in finish_turn: the flush may send acknowledgements.
  if (stalled_) {
    sockets_.set_writing(index, true);
  } else {
    flusher_.flush(index, turn);
  }
}

void IoThread::shake_hands(ConnectionIndex index, front::Turn& turn) {
  const Instant begin = needs_.clock.now();
  handshakes_.stepping(index);
  read(index, turn);
  handshakes_.stepped(index, needs_.clock.now() - begin);
}

void IoThread::shake_hands_put_off(front::Turn& turn) {
  if (stalled_) {
    return;
  }
  while (const auto index = handshakes_.next_put_off(turn.now)) {
    shake_hands(*index, turn);
  }
}

void IoThread::pace_newcomers() {
  const std::optional<std::size_t> departures = needs_.front.take_departures();
  if (departures.has_value() != is_pacing_ || departures > 0U) {
    is_pacing_ = departures.has_value();
    handshakes_.follow(departures);
    needs_.authentication.follow(departures);
  }
}

bool IoThread::resume_held_back(front::Turn& turn) {
  if (stalled_) {
    std::ranges::for_each(resumable_,
                          [&](ConnectionIndex one) { needs_.front.note_unread(one, turn); });
  }
  if (stalled_ || resumable_.empty()) {
    return false;
  }
  resuming_.swap(resumable_);
  for (std::size_t next = 0; next < resuming_.size(); ++next) {
    if (is_over_time(next, turn.now)) {
      resumable_.assign(resuming_.begin() + static_cast<std::ptrdiff_t>(next), resuming_.end());
      break;
    }
    if (sockets_.at(resuming_[next]).state == SocketState::kOpen) {
      reader_.resume(resuming_[next], turn);
      flush_if_much(turn);
    }
  }
  resuming_.clear();
  return true;
}

void IoThread::flush_if_much(front::Turn& turn) {
  if (needs_.front.output_bytes() <= flush_above_) {
    return;
  }
  post_mail();  // Mail goes before the acknowledgements, as in finish_turn.
  if (stalled_) {
    return;
  }
  flusher_.flush_dirty(turn);
  // The remaining output waits for its sockets and is no reason to flush again.
  flush_above_ = needs_.front.output_bytes() + kFlushAfterBytes;
}

void IoThread::finish_turn(front::Turn& turn) {
  // Each step may create work for the others. The loop ends because answered requests are not
  // repeated, output left by a flush waits for writability, and a connection is lost only once.
  //
  // Mail goes first: a client that sees an acknowledgement may tell a client on another thread,
  // which must then see the acknowledged change. So nothing is sent while mail waits for room.
  has_talked_ = false;
  bool worked = true;
  while (worked) {
    post_mail();
    worked = !stalled_ && talk_to_shards(turn);
    if (worked) {
      continue;  // The answers may have produced mail.
    }
    gateways_.clients().poll(turn);
    worked = !stalled_ && flusher_.flush_dirty(turn);
    worked = carry_out_effects(turn) || worked;
    worked = closer_.settle(turn) || worked;
  }
  flush_above_ = needs_.front.output_bytes() + kFlushAfterBytes;
  post_mail();
  if (stalled_) {
    // The shards still run, because other nodes wait for them. The next turn handles their answers.
    records::ShardMail nothing;
    needs_.shards.exchange(nothing, shard_answers_, turn.now);
  } else if (!gateways_.clients().leaving().empty()) {
    mover_.send_off(mailboxes_, turn);
  }
  if (datagrams_ != nullptr && !stalled_) {
    datagrams_->flush(turn.now);
  }
}

bool IoThread::talk_to_shards(front::Turn& turn) {
  // Shards with a backlog always have more answers, but sockets must be served in between.
  const bool is_over_time = turn.now > working_since_ + kHandlingTimeMax;
  if (std::exchange(has_talked_, true) && is_over_time && needs_.front.shard_mail().empty()) {
    return false;
  }
  needs_.shards.exchange(needs_.front.shard_mail(), shard_answers_, turn.now);
  return hear_shards(turn);
}

bool IoThread::hear_shards(front::Turn& turn) {
  if (shard_answers_.empty()) {
    return false;
  }
  turn.now = needs_.clock.now();
  needs_.front.answers(shard_answers_, turn);
  shard_answers_.clear();
  return true;
}

bool IoThread::carry_out_effects(front::Turn& turn) {
  effects_.swap(needs_.front.effects());
  if (effects_.empty()) {
    return false;
  }
  for (front::Effect& effect : effects_) {
    std::visit([&](auto& item) { carry_out(item, turn); }, effect);
  }
  effects_.clear();
  return true;
}

void IoThread::carry_out(front::CloseConnection& effect, front::Turn& turn) {
  const ConnectionIndex index = effect.connection;
  if (!sockets_.has(index)) {
    gateways_.clients().close(index, turn);
    return;
  }
  closer_.close(index, flusher_.sent_this_turn(index), turn.now);
  if (sockets_.at(index).state == SocketState::kClosing && !stalled_) {
    flusher_.flush(index, turn);
  }
}

void IoThread::carry_out(front::Authenticate& effect, front::Turn& turn) {
  const front::ConnectionId connection = effect.connection;
  auto answer = needs_.authentication.request(std::move(effect), *this);
  if (answer) {
    needs_.front.authenticated(connection, std::move(*answer), turn);
  }
}

void IoThread::carry_out(front::HandOver& effect, front::Turn& /*turn*/) {
  CHECK(sockets_.has(effect.connection));  // Only its home uses the id of a local client.
  // A lost socket is handed over too: the receiving thread reports the loss to its front.
  Socket& socket = sockets_.at(effect.connection);
  HandedOver moved;
  moved.listener = socket.listener;
  moved.stream = std::move(socket.stream);
  moved.rest = std::exchange(socket.rest, Rest());
  moved.connect = std::move(effect.connect);
  moved.socket = sockets_.take(effect.connection);
  needs_.front.release(effect.connection);
  probe_.socket_closed();
  // The number of connections bounds these items. Only a thread that has stopped refuses them.
  mailboxes_[effect.to.value()]->post_always(std::move(moved));
}

void IoThread::carry_out(front::ResumeInput& effect, front::Turn& /*turn*/) {
  const ConnectionIndex index = effect.connection;
  if (!sockets_.has(index)) {
    gateways_.clients().resume(index);
    return;
  }
  if (sockets_.at(index).rest.empty() && !sockets_.at(index).stream_over) {
    // Most clients wait for their CONNACK, so nothing is held back and no extra turn is needed.
    if (sockets_.at(index).state == SocketState::kOpen) {
      sockets_.set_reading(index, true);
    }
    return;
  }
  // Parsing resumes in the next turn, so that one connection's input does not delay the others.
  resumable_.push_back(index);
}

void IoThread::end_if_drained(Instant now) {
  const bool is_drained = sockets_.count() == 0 &&
                          (datagrams_ == nullptr || !datagrams_->has_output()) &&
                          needs_.front.is_settled() && needs_.shards.finish();
  if (!is_drained && now < drained_by_) {
    return;
  }
  if (sockets_.count() > 0) {
    log_.warn("drain_deadline", {{"connections", std::to_string(sockets_.count())}});
  }
  closer_.close_all();
  if (datagrams_ != nullptr && !stalled_) {
    datagrams_->finish();
  }
  phase_ = Phase::kDone;
  // New mail is refused and queued mail is dropped; the sockets in it close themselves.
  mailbox_.close();
  mailbox_.drain(mail_);
  mail_.clear();
  arrivals_.clear();
}

}  // namespace godwit::net
