#include "cluster/peer/link.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "cluster/peer/security/credentials.h"

namespace godwit::peer {
namespace {

constexpr std::size_t kReasonBytesMax = 200;  // Limit on the other node's text in our log.
constexpr std::string_view kUnreachableAdvice =
    "check that the node runs, that its name leads to it, and that one authority has signed the "
    "certificates of both nodes for their names";

}  // namespace

Link::Link(Common& common, std::string address, Seat seat)
    : common_(common),
      address_(std::move(address)),
      seat_(std::move(seat)),
      backoff_(common.settings.redial_first, common.settings.redial_longest),
      deadline_(common.clock.now()) {
  common.look_at(deadline_);
}

std::optional<NodeId> Link::node() const {
  return state_ == State::kUp ? std::optional(as_) : std::nullopt;
}

void Link::send(StreamKind stream, SendToken token, Bytes frames) {
  CHECK(state_ == State::kUp);
  OutgoingStream& way = *streams_[static_cast<std::size_t>(stream)];
  if (way.is_open()) {
    way.send(as_, token, std::move(frames));
  } else {
    common_.ended(as_, stream, {&token, 1}, Outcome::kNotConnected);
  }
}

void Link::look(Instant now) {
  if (state_ != State::kResting && state_ != State::kDialing) {
    return;
  }
  if (now < deadline_) {
    common_.look_at(deadline_);
  } else if (state_ == State::kDialing) {
    close_streams();
  } else if (!closed_) {
    dial();
  }
}

void Link::pulse() {
  if (state_ == State::kUp) {
    for (const auto& stream : streams_) {
      stream->pulse();
    }
  }
}

void Link::dial() {
  state_ = State::kDialing;
  deadline_ = common_.look_after(common_.settings.hello_deadline);
  for (std::size_t i = 0; i < kStreams; ++i) {
    streams_[i] = std::make_unique<OutgoingStream>(
        common_, *this, static_cast<StreamKind>(i), address_,
        peer::dial(common_.settings, common_.certificates, address_));
  }
}

// gRPC has checked the certificate for the dialed name, so a Hello with that address is authentic.
Result<void, Refusal> Link::greeted(const Hello& hello) {
  const Identity& other = hello.identity;
  if (other.address != address_) {
    return fail(Refusal::kWrongAddress);
  }
  const auto accepted = common_.roster.judge(other, std::nullopt);
  if (!accepted) {
    return fail(accepted.error());
  }
  // A process that is admitted between two Hellos closes the earlier streams itself.
  if (peer_ && peer_->process != other.process) {
    return fail(Refusal::kNodeTwice);
  }
  if (!peer_) {
    peer_ = other;
    as_ = accepted->as;
  }
  if (std::ranges::all_of(streams_, &OutgoingStream::is_open)) {
    state_ = State::kUp;
    was_up_ = true;
    backoff_.reset();
    failed_dials_ = {};
    set_refused(false);
    if (!is_guest(as_)) {
      common_.probe.peer_is_up(as_);
      common_.log.info("peer_up", {{"address", address_}});
    }
    common_.receiver.peer_up(known_peer(), accepted->version);
  }
  return {};
}

Identity Link::known_peer() const {
  Identity known = *peer_;
  known.node = as_;
  return known;
}

void Link::review(bool is_renamed) {
  if (is_renamed || (peer_ && !common_.still_accepts(*peer_, as_))) {
    is_reviewed_ = state_ != State::kResting;
    close_streams();
  }
}

void Link::close() {
  closed_ = true;
  set_refused(false);
  common_.something_over = true;
  close_streams();
}

void Link::close_streams() {
  if (state_ == State::kDialing || state_ == State::kUp) {
    state_ = State::kClosing;
    for (const auto& stream : streams_) {
      stream->close();
    }
  }
}

void Link::over() {
  close_streams();
  if (std::ranges::all_of(streams_, &OutgoingStream::is_over)) {
    rest();
  }
}

std::string Link::why() const {
  for (const auto& stream : streams_) {
    if (const std::string why = stream->why(); !why.empty()) {
      return why.substr(0, kReasonBytesMax);
    }
  }
  return "no answer in time";
}

void Link::set_refused(bool is_refused) {
  if (std::exchange(is_refused_, is_refused) != is_refused) {
    common_.probe.peers_refusing(is_refused ? 1 : -1);
  }
}

void Link::report_failed_dial() {
  set_refused(std::ranges::any_of(streams_, &OutgoingStream::was_refused));
  common_.probe.dial_failed();
  std::optional<Refusal> refusal;
  for (const auto& stream : streams_) {
    refusal = refusal ? refusal : stream->refusal();
  }
  common_.receiver.dial_failed(address_, refusal);
  const std::string reason = why();
  if (const auto count = failed_dials_.admit(without_digits(reason), common_.clock.now())) {
    common_.log.client_event(LogLevel::kWarn, "peer_unreachable",
                             {{"address", address_},
                              {"why", reason},
                              {"count", std::to_string(*count)},
                              {"detail", refusal ? advice_on(*refusal) : kUnreachableAdvice}});
  }
}

void Link::rest() {
  for (std::size_t i = 0; i < kStreams; ++i) {
    std::vector<SendToken> lost;
    streams_[i]->lose_all(lost);
    if (peer_) {
      common_.ended(as_, static_cast<StreamKind>(i), lost, Outcome::kLost);
    }
  }
  if (was_up_) {
    if (!is_guest(as_)) {
      common_.probe.peer_is_down(as_);
      common_.log.info("peer_down", {{"address", address_}});
    }
    common_.receiver.peer_down(known_peer());
  } else if (!closed_ && !is_reviewed_) {
    report_failed_dial();
  }
  was_up_ = false;
  is_reviewed_ = false;
  peer_.reset();
  state_ = State::kResting;
  common_.something_over = true;
  deadline_ = common_.look_after(backoff_.next(common_.random));
}

}  // namespace godwit::peer
