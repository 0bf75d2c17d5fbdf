#include "cluster/peer/outgoing_stream.h"

#include <array>
#include <utility>

#include "base/check.h"
#include "cluster/peer/wire/buffers.h"

namespace godwit::peer {

const std::string& method_of(StreamKind kind) {
  static const std::array<std::string, kStreams> kMethods = {
      "/godwit.peer.v1/raft", "/godwit.peer.v1/data", "/godwit.peer.v1/status",
      "/godwit.peer.v1/snapshot"};
  return kMethods[static_cast<std::size_t>(kind)];
}

OutgoingStream::OutgoingStream(Common& common, Owner& owner, StreamKind kind,
                               const std::string& address,
                               const std::shared_ptr<grpc::Channel>& channel)
    : common_(common),
      owner_(owner),
      kind_(kind),
      address_(address),
      stub_(channel),
      stream_(stub_.PrepareCall(&context_, method_of(kind), &common.queue)),
      queue_(common.settings.queue_bytes_max) {
  stream_->StartCall(started_.tag());
}

void OutgoingStream::send(NodeId to, SendToken token, Bytes frames) {
  CHECK(is_open());
  to_ = to;
  if (!queue_.fits(frames.size())) {
    common_.ended(to, kind_, {&token, 1}, Outcome::kNoRoom);
    return;
  }
  queue_.push(token, std::move(frames));
  write_next();
}

void OutgoingStream::pulse() {
  if (!std::exchange(has_written_, false) && is_open() && has_pulses_ && !writing_) {
    writing_ = true;
    has_written_ = true;  // An idle stream needs only every second pulse.
    stream_->Write(to_buffer(encode_pulse()), written_.tag());
  }
}

void OutgoingStream::close() {
  if (state_ < State::kClosing) {
    state_ = State::kClosing;
    context_.TryCancel();
    finish_if_idle();
  }
}

std::string OutgoingStream::why() const {
  if (refusal_) {
    return std::string(name_of(*refusal_));
  }
  const bool closed = status_.error_code() == grpc::StatusCode::CANCELLED;
  return closed ? std::string() : status_.error_message();
}

std::optional<Refusal> OutgoingStream::refusal() const {
  return refusal_ || !was_refused() ? refusal_ : refusal_named(status_.error_message());
}

bool OutgoingStream::was_refused() const {
  return status_.error_code() == grpc::StatusCode::FAILED_PRECONDITION &&
         status_.error_message() != name_of(Refusal::kStopping);
}

void OutgoingStream::started(bool ok) {
  starting_ = false;
  if (!ok || state_ == State::kClosing) {
    state_ = State::kClosing;
    finish_if_idle();
    return;
  }
  state_ = State::kGreeting;
  writing_ = true;
  stream_->Write(to_buffer(common_.hello()), written_.tag());
  reading_ = true;
  stream_->Read(&incoming_, read_.tag());
}

void OutgoingStream::on_read(bool ok) {
  reading_ = false;
  if (!ok || state_ == State::kClosing) {
    // The call is not cancelled here: the other node may have sent its reason for ending it.
    state_ = State::kClosing;
    finish_if_idle();
    return;
  }
  const Bytes message = take_bytes(incoming_);
  if (const auto taken = take(message); !taken) {
    refusal_ = taken.error();
    common_.refused(*refusal_, address_, kind_);
    close();
    return;
  }
  reading_ = true;
  stream_->Read(&incoming_, read_.tag());
  write_next();
}

Result<void, Refusal> OutgoingStream::take(ByteView message) {
  if (state_ == State::kGreeting) {
    const auto hello = decode_hello(message);
    if (!hello) {
      return fail(hello.error());
    }
    credit_bytes_ = hello->credit_bytes;
    has_pulses_ = common_.has_pulses_with(hello->identity);
    state_ = State::kOpen;
    return owner_.greeted(*hello);
  }
  if (has_pulses_ && is_pulse(message)) {
    return {};
  }
  const auto number = decode_receipt(message);
  if (!number) {
    return fail(number.error());
  }
  std::vector<SendToken> delivered;
  const auto confirmed = queue_.confirm(*number, delivered);
  common_.ended(to_, kind_, delivered, Outcome::kDelivered);
  return confirmed;
}

void OutgoingStream::on_written(bool ok) {
  writing_ = false;
  if (!ok || state_ == State::kClosing) {
    // The read tells more about the cause than a failed write, so on_read() ends the stream.
    finish_if_idle();
    return;
  }
  write_next();
}

void OutgoingStream::write_next() {
  if (state_ != State::kOpen || writing_) {
    return;
  }
  if (auto batch = queue_.next(credit_bytes_)) {
    const grpc::ByteBuffer buffer = to_buffer(std::move(batch->parts));
    common_.probe.batch_sent(kind_, buffer.Length());
    writing_ = has_written_ = true;
    stream_->Write(buffer, written_.tag());
  }
}

void OutgoingStream::finish_if_idle() {
  if (state_ == State::kClosing && !starting_ && !reading_ && !writing_) {
    starting_ = true;  // This keeps Finish from being started twice.
    stream_->Finish(&status_, finished_.tag());
  }
}

void OutgoingStream::finished(bool /*ok*/) {
  state_ = State::kOver;
  owner_.over();
}

}  // namespace godwit::peer
