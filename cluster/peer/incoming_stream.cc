#include "cluster/peer/incoming_stream.h"

#include <algorithm>
#include <utility>

#include "cluster/peer/outgoing_stream.h"
#include "cluster/peer/wire/buffers.h"

namespace godwit::peer {
namespace {

// The delay before a batch is offered again when the Receiver had no room.
constexpr Duration kOfferAgain = std::chrono::milliseconds(5);

std::optional<StreamKind> kind_of(const std::string& method) {
  for (std::size_t i = 0; i < kStreams; ++i) {
    if (method == method_of(static_cast<StreamKind>(i))) {
      return static_cast<StreamKind>(i);
    }
  }
  return std::nullopt;
}

}  // namespace

IncomingStream::IncomingStream(Common& common, Owner& owner, grpc::AsyncGenericService& service)
    : common_(&common),
      owner_(owner),
      first_thread_(common.thread),
      window_(common.settings.credit_bytes) {
  context_.AsyncNotifyWhenDone(cancelled_.tag());
  service.RequestCall(&context_, &stream_, &common.queue, &common.queue, called_.tag());
}

void IncomingStream::was_called(bool ok) {
  if (!ok) {
    state_ = State::kOver;  // The server has shut down; no "done" event follows.
    common_->something_over = true;
    return;
  }
  watching_ = true;
  state_ = State::kGreeting;
  const auto kind = kind_of(context_.method());
  if (const auto welcome = owner_.called(); !welcome) {
    refuse(welcome.error());
  } else if (!kind) {
    refuse(Refusal::kUnknownStream);
  } else {
    kind_ = *kind;
    look_after(common_->settings.hello_deadline);
    read();
  }
}

void IncomingStream::read() {
  reading_ = true;
  stream_.Read(&incoming_, read_.tag());
}

void IncomingStream::on_read(bool ok) {
  reading_ = false;
  if (!ok || state_ == State::kClosing) {
    close();
    finish_if_idle();
    return;
  }
  if (const auto taken = take(take_bytes(incoming_)); !taken) {
    refuse(taken.error());
  }
}

Result<void, Refusal> IncomingStream::take(Bytes message) {
  if (state_ == State::kGreeting) {
    return greet(message);
  }
  if (is_pulse(message) && common_->has_pulses_with(peer_)) {
    read();
    return {};
  }
  if (message.size() > common_->settings.batch_bytes_max + kBatchHeadBytes) {
    return fail(Refusal::kOversizeBatch);
  }
  auto batch = decode_batch(message);
  if (!batch) {
    return fail(batch.error());
  }
  if (const auto expected = window_.arrived(batch->number, message.size()); !expected) {
    return expected;
  }
  common_->probe.batch_received(kind_, message.size());
  held_.emplace();
  held_->from = as_;
  held_->address = peer_.address;
  held_->process = peer_.process;
  held_->stream = kind_;
  held_->bytes = std::move(message);  // The move keeps the views in `frames` valid.
  held_->frames = std::move(batch->frames);
  hand_over();
  return {};
}

Result<void, Refusal> IncomingStream::greet(ByteView message) {
  auto hello = decode_hello(message);
  if (!hello) {
    return fail(hello.error());
  }
  peer_ = std::move(hello->identity);
  auto seat = owner_.seat_of(peer_.address);
  if (!seat) {
    return fail(seat.error());
  }
  seat_ = *std::move(seat);
  if (*seat_ == first_thread_) {
    return admit();
  }
  state_ = State::kMoving;
  deadline_ = kNever;
  common_->something_over = true;
  return {};
}

std::size_t IncomingStream::depart() {
  read_.pass_to(*seat_);
  written_.pass_to(*seat_);
  cancelled_.pass_to(*seat_);
  finished_.pass_to(*seat_);
  return *seat_;
}

void IncomingStream::arrive(Common& common, bool is_stopping) {
  common_ = &common;
  state_ = State::kGreeting;
  if (is_stopping) {
    refuse(Refusal::kStopping);
  } else if (const auto admitted = admit(); !admitted) {
    refuse(admitted.error());
  }
}

Result<void, Refusal> IncomingStream::admit() {
  const auto accepted = common_->roster.judge(peer_, certified_names());
  if (!accepted) {
    return fail(accepted.error());
  }
  as_ = accepted->as;
  if (!is_guest(as_)) {
    common_->roster.enter(peer_);
  }
  state_ = State::kOpen;
  deadline_ = kNever;
  write(common_->hello());
  read();
  return {};
}

std::optional<std::vector<std::string>> IncomingStream::certified_names() const {
  if (!common_->settings.tls) {
    return std::nullopt;
  }
  auto found = context_.auth_context()->FindPropertyValues("x509_subject_alternative_name");
  if (found.empty()) {
    // Use the common name instead, as gRPC does when this node dials.
    found = context_.auth_context()->FindPropertyValues("x509_common_name");
  }
  std::vector<std::string> names;
  names.reserve(found.size());
  for (const grpc::string_ref& name : found) {
    names.emplace_back(name.data(), name.size());
  }
  return names;
}

void IncomingStream::hand_over() {
  if (!common_->receiver.receive(*held_)) {
    common_->probe.receiver_was_full();
    look_after(kOfferAgain);
    return;
  }
  held_.reset();
  window_.taken();
  if (window_.owes_much()) {
    confirm();
  } else {
    look_after(ReceiveWindow::kReceiptDelay);
  }
  read();
}

void IncomingStream::confirm() {
  if (!window_.owes()) {
    return;
  }
  if (writing_) {
    look_after(ReceiveWindow::kReceiptDelay);
  } else {
    write(encode_receipt(window_.receipt()));
  }
}

void IncomingStream::pulse() {
  if (state_ == State::kOpen && !writing_ && !has_written_ && common_->has_pulses_with(peer_)) {
    write(encode_pulse());
  }
  has_written_ = false;
}

void IncomingStream::look_after(Duration delay) {
  deadline_ = std::min(deadline_, common_->look_after(delay));
}

void IncomingStream::write(Bytes message) {
  writing_ = has_written_ = true;
  stream_.Write(to_buffer(std::move(message)), written_.tag());
}

void IncomingStream::on_written(bool ok) {
  writing_ = false;
  if (!ok) {
    close();
  } else if (state_ == State::kOpen && window_.owes_much()) {
    confirm();  // The sender may be out of credit, so the receipt does not wait for its timer.
  }
  finish_if_idle();
}

void IncomingStream::look(Instant now) {
  if (deadline_ > now) {
    common_->look_at(deadline_);
    return;
  }
  deadline_ = kNever;
  if (state_ == State::kGreeting) {
    refuse(Refusal::kLate);
  } else if (state_ == State::kOpen) {
    confirm();
    if (held_) {
      hand_over();
    }
  } else if (state_ == State::kClosing) {
    context_.TryCancel();
  }
}

// The other node gets the reason after any pending write, if it reads that write in time.
void IncomingStream::refuse(Refusal why) {
  common_->refused(why, peer_.address, kind_);
  status_ = {grpc::StatusCode::FAILED_PRECONDITION, std::string(name_of(why))};
  leave();
  if (reading_) {
    context_.TryCancel();
  } else if (writing_) {
    look_after(common_->settings.hello_deadline);
  }
  finish_if_idle();
}

void IncomingStream::close() {
  if (state_ == State::kGreeting || state_ == State::kOpen) {
    leave();
    context_.TryCancel();
    finish_if_idle();
  }
}

void IncomingStream::review(bool is_renamed) {
  if (state_ == State::kOpen && (is_renamed || !common_->still_accepts(peer_, as_))) {
    close();
  }
}

void IncomingStream::leave() {
  if (state_ == State::kOpen && !is_guest(as_)) {
    common_->roster.leave(peer_);
  }
  state_ = State::kClosing;
  deadline_ = kNever;
  held_.reset();
}

void IncomingStream::finish_if_idle() {
  if (state_ == State::kClosing && !reading_ && !writing_ && !std::exchange(finishing_, true)) {
    stream_.Finish(status_, finished_.tag());
  }
}

void IncomingStream::was_cancelled(bool /*ok*/) {
  watching_ = false;
  close();
  common_->something_over = true;
}

void IncomingStream::finished(bool /*ok*/) {
  state_ = State::kOver;
  common_->something_over = true;
}

}  // namespace godwit::peer
