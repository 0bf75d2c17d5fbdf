// Handles the mail that an I/O thread receives from other threads and posts to them.
#include <type_traits>
#include <utility>

#include "base/check.h"
#include "broker/net/io/io_thread.h"
#include "broker/net/io/revocation.h"

namespace godwit::net {

using front::ConnectionIndex;

namespace {

// An emptied batch with more capacity than this has held a burst and is not kept for reuse.
constexpr std::size_t kBatchBytesKept = std::size_t{1} << 20U;
constexpr std::size_t kBatchControlKept = 1'024;

// Gives `waiting` the memory of `emptied`, if `waiting` is empty and has less capacity.
template <class Part>
void reuse(Part& emptied, Part& waiting) {
  if (waiting.empty() && waiting.capacity() < emptied.capacity()) {
    waiting.swap(emptied);
  }
}

}  // namespace

void IoThread::take_mail(front::Turn& turn) {
  // Mail that waited for the end of a long fan-out comes before newer mail.
  if (!take_drained(turn)) {
    return;
  }
  mailbox_.drain(mail_, finished_mail_);
  finished_mail_.clear();
  mail_due_ = !take_drained(turn);
}

bool IoThread::take_drained(front::Turn& turn) {
  const auto take_one = [&]<class Item>(Item& item) {
    if constexpr (std::is_same_v<Item, Revocations>) {
      RevocationSweep{needs_.front, sockets_, closer_, mailbox_, probe_, log_}.step(item, turn);
    } else {
      take(item, turn);
    }
  };
  while (mail_taken_ < mail_.size()) {
    if (!needs_.front.wants_mail()) {
      return false;
    }
    std::visit(take_one, mail_[mail_taken_++]);
    flush_if_much(turn);
  }
  mail_.clear();
  mail_taken_ = 0;
  return true;
}

void IoThread::post_mail() {
  const bool was_stalled = std::exchange(stalled_, false);
  const std::size_t threads = needs_.front.outgoing().size();
  // All publishes are posted before any control mail (broker/front/delivery/mail.h).
  for (std::size_t to = 0; to < threads; ++to) {
    post_part(to, &front::MailBatch::publishes);
  }
  for (std::size_t to = 0; to < threads && !stalled_; ++to) {
    post_part(to, &front::MailBatch::control);
  }
  if (stalled_ && !was_stalled) {
    probe_.mailbox_was_full();
  }
}

template <class Part>
void IoThread::post_part(std::size_t to, Part front::MailBatch::* part) {
  Part& waiting = needs_.front.outgoing()[to].*part;
  if (waiting.empty()) {
    return;
  }
  IoMail item(front::MailBatch{.from = settings_.self, .publishes = {}, .control = {}});
  (std::get<front::MailBatch>(item).*part).swap(waiting);
  const bool posted = mailboxes_[to]->post(item);
  // After a successful post, `item` may hold a batch that the other thread has emptied.
  auto& batch = std::get<front::MailBatch>(item);
  if (posted) {
    reuse(batch.publishes, needs_.front.outgoing()[to].publishes);
    reuse(batch.control, needs_.front.outgoing()[to].control);
    return;
  }
  (batch.*part).swap(waiting);
  if (mailboxes_[to]->closed()) {
    // The other thread has ended, and so have the recipients of this mail.
    waiting.clear();
  } else {
    stalled_ = true;
  }
}

void IoThread::take(front::MailBatch& batch, front::Turn& turn) {
  needs_.front.mail(batch, turn);
  if (batch.publishes.capacity() > kBatchBytesKept ||
      batch.control.capacity() > kBatchControlKept ||
      finished_mail_.size() == IoMailbox::kFinishedMax) {
    return;
  }
  batch.publishes.clear();
  batch.control.clear();
  finished_mail_.emplace_back(std::move(batch));
}

void IoThread::take(NewSocket& fresh, front::Turn& /*turn*/) {
  arrivals_.push_back(std::move(fresh));
}

void IoThread::accept_arrivals(front::Turn& turn) {
  for (std::size_t left = kArrivalsPerTurn; left > 0 && !arrivals_.empty(); --left) {
    accept(arrivals_.front(), turn);
    arrivals_.pop_front();
  }
}

void IoThread::accept(NewSocket& fresh, front::Turn& turn) {
  probe_.socket_taken();
  front::PeerInfo info = peer(std::move(fresh.address), fresh.listener);
  info.shakes_hands = fresh.stream != nullptr && !fresh.stream->ready();
  const bool speaks_mqtt = fresh.gateway == gateway::GatewayId::kNone;
  info.kind = fresh.is_connector ? front::PeerKind::kConnector
              : speaks_mqtt      ? front::PeerKind::kClient
                                 : front::PeerKind::kGatewaySocket;
  const auto index =
      phase_ == Phase::kRunning ? needs_.front.accept(std::move(info), turn) : std::nullopt;
  if (!index) {
    probe_.connection_refused(RefusalReason::kFront);
    return;
  }
  HandedOver parts{.socket = std::move(fresh.socket),
                   .listener = fresh.listener,
                   .stream = std::move(fresh.stream),
                   .rest = {},
                   .connect = {}};
  open(*index, parts, turn);
  if (!speaks_mqtt && sockets_.has(*index)) {
    sockets_.at(*index).gateway = fresh.gateway;
    gateways_.at(fresh.gateway, turn.now).accept(*index, fresh.listener);
  }
}

void IoThread::take(HandedOver& moved, front::Turn& turn) {
  if (moved.of_gateway != nullptr) {
    front::PeerInfo info = peer({}, moved.listener);
    info.kind = front::PeerKind::kGatewaySocket;
    const ConnectionIndex arrived = needs_.front.accept(std::move(info), turn).value();
    open(arrived, moved, turn);
    if (sockets_.has(arrived)) {
      mover_.take_in(arrived, *moved.of_gateway, turn);
    }
    if (phase_ != Phase::kRunning) {
      gateways_.stop(turn.now);
    }
    return;
  }
  // The peer's address comes with the pending CONNECT.
  const ConnectionIndex index =
      needs_.front.adopt(peer({}, moved.listener), std::move(moved.connect), turn);
  open(index, moved, turn);
}

void IoThread::take(AuthenticationDone& done, front::Turn& turn) {
  if (needs_.front.awaits_authentication(done.connection) && has_given_up(done.connection.index)) {
    closer_.failed(done.connection.index);
    return;
  }
  needs_.front.authenticated(done.connection, std::move(done.result), turn);
}

void IoThread::take(InternalPublishes& publishes, front::Turn& turn) {
  for (const InternalPublish& publish : publishes) {
    needs_.front.publish_internal(publish.topic, publish.payload, turn);
  }
}

void IoThread::take(FrontCall& call, front::Turn& turn) {
  turn.now = needs_.clock.now();
  call.call(needs_.front, turn);
}

void IoThread::take(ShardAnswers& answers, front::Turn& turn) {
  turn.now = needs_.clock.now();
  needs_.front.answers(answers.all, turn);
}

void IoThread::take(DatagramSetup& setup, front::Turn& turn) {
  auto& served = gateways_.at<gateway::DatagramGateway>(gateway::GatewayId::kCoap, turn.now);
  if (datagrams_ != nullptr) {
    datagrams_->set_contexts(setup.contexts);
    return;
  }
  datagrams_ = std::make_unique<Datagrams>(
      Datagrams::Needs{served, poller_, needs_.clock, datagram_probe_, log_}, settings_.dtls,
      std::move(setup));
}

void IoThread::take(Stop& stop, front::Turn& turn) {
  if (phase_ != Phase::kRunning) {
    return;
  }
  phase_ = Phase::kDraining;
  // Several fronts need a moment to pass their wills on, before they send their clients away.
  const Duration least = std::chrono::milliseconds(mailboxes_.size() > 1 ? 100 : 0);
  drained_by_ = add_saturating(turn.now, std::max<Duration>(settings_.drain_deadline, least));
  gateways_.stop(turn.now);
  if (datagrams_ != nullptr) {
    datagrams_->stop();
  }
  // The shards learn of the stop now, because vanished clients may delay the drain.
  needs_.front.stop(needs_.shards.leave(), turn, stop.server_reference);
}

front::PeerInfo IoThread::peer(std::string address, std::uint16_t listener) const {
  CHECK(listener < settings_.listener_names.size());
  return {.address = std::move(address),
          .listener = settings_.listener_names[listener],
          .answered_early =
              listener < settings_.answered_early.size() && settings_.answered_early[listener],
          .listener_number = listener};
}

void IoThread::open(ConnectionIndex index, HandedOver& parts, front::Turn& turn) {
  if (!sockets_.open(index, parts.socket)) {
    probe_.connection_refused(RefusalReason::kSystem);
    needs_.front.lost(index, turn);
    needs_.front.release(index);
    return;
  }
  probe_.socket_opened();
  Socket& socket = sockets_.at(index);
  socket.listener = parts.listener;
  socket.rest = std::exchange(parts.rest, Rest());
  socket.stream = std::move(parts.stream);
  if (socket.stream != nullptr && !socket.stream->ready()) {
    handshakes_.opened(index, turn.now);
  }
}

void IoThread::authenticated(front::ConnectionId connection, access::AuthenticationResult result) {
  // The pool's queue bounds the number of these items.
  mailbox_.post_always(AuthenticationDone{connection, std::move(result)});
}

}  // namespace godwit::net
