// An IncomingStream is a stream that another node has opened to this node and sends on. It is
// private to the room. In the state `greeting` it waits for the Hello.
//
//   waiting ──► greeting ──► open ──► closing ──► over
//      └───────────┴────────────────────▲
//
// The stream holds at most one batch, and reads the next when the Receiver has taken it.
//
// One peer thread at a time owns and uses the stream. gRPC gives a call to any thread, and only the
// Hello says who calls. If that node has its seat at another thread, the stream is `moving` until
// it arrives there. The last owner destroys it when it is over.
#pragma once

#include <grpcpp/generic/async_generic_service.h>
#include <optional>

#include "cluster/peer/common.h"
#include "cluster/peer/flow/receive_window.h"
#include "cluster/peer/security/seats.h"
#include "cluster/peer/support/event.h"

namespace godwit::peer {

class IncomingStream {
 public:
  class Owner {
   public:
    // Reports that the awaited call has arrived, so another stream has to wait for the next call.
    // An error refuses the call.
    virtual Result<void, Refusal> called() = 0;
    // Returns the seat of the node that calls. An error refuses the call.
    virtual Result<Seat, Refusal> seat_of(const std::string& address) = 0;

   protected:
    ~Owner() = default;
  };

  // Waits for a call.
  IncomingStream(Common& common, Owner& owner, grpc::AsyncGenericService& service);

  void look(Instant now);
  // Sends a pulse if the stream was quiet since the last call and the other node knows pulses.
  void pulse();
  void close();

  [[nodiscard]] bool is_waiting() const { return state_ == State::kWaiting; }
  [[nodiscard]] bool is_greeting() const { return state_ == State::kGreeting; }
  [[nodiscard]] bool is_over() const { return state_ == State::kOver && !watching_; }
  // Closes an open stream whose node is no longer what it was accepted as, or any open stream if
  // `is_renamed`: the other node then knows this one by a former id.
  void review(bool is_renamed);

  [[nodiscard]] bool is_moving() const { return state_ == State::kMoving; }
  // Has the events of a moving stream passed to the thread of its seat, and returns that thread.
  [[nodiscard]] std::size_t depart();
  // Goes on with the Hello on the thread of the seat.
  void arrive(Common& common, bool is_stopping);
  // Returns the thread that took the call, and whose completion queue gets the stream's events.
  [[nodiscard]] std::size_t first_thread() const { return first_thread_; }

 private:
  enum class State : std::uint8_t { kWaiting, kGreeting, kMoving, kOpen, kClosing, kOver };

  void was_called(bool ok);
  void on_read(bool ok);
  void on_written(bool ok);
  void was_cancelled(bool ok);
  void finished(bool ok);

  [[nodiscard]] Result<void, Refusal> take(Bytes message);
  [[nodiscard]] Result<void, Refusal> greet(ByteView message);
  [[nodiscard]] Result<void, Refusal> admit();
  [[nodiscard]] std::optional<std::vector<std::string>> certified_names() const;
  void read();
  void hand_over();
  void write(Bytes message);
  void confirm();
  // Schedules look() after `delay`, unless it is already scheduled sooner.
  void look_after(Duration delay);
  void refuse(Refusal why);
  void leave();
  void finish_if_idle();

  Common* common_;
  Owner& owner_;  // It is not used after the Hello.
  const std::size_t first_thread_;
  Seat seat_;

  grpc::GenericServerContext context_;
  grpc::GenericServerAsyncReaderWriter stream_{&context_};
  grpc::Status status_;
  grpc::ByteBuffer incoming_;

  EventOf<IncomingStream, &IncomingStream::was_called> called_{*this};
  EventOf<IncomingStream, &IncomingStream::on_read> read_{*this};
  EventOf<IncomingStream, &IncomingStream::on_written> written_{*this};
  EventOf<IncomingStream, &IncomingStream::was_cancelled> cancelled_{*this};
  EventOf<IncomingStream, &IncomingStream::finished> finished_{*this};

  State state_ = State::kWaiting;
  bool reading_ = false;  // These four flags mean that such a gRPC operation is pending.
  bool writing_ = false;
  bool has_written_ = false;  // A write has begun since the last call of `pulse`.
  bool finishing_ = false;
  bool watching_ = false;

  StreamKind kind_ = StreamKind::kRaft;
  Identity peer_;
  NodeId as_;  // Roster::Accepted::as.
  ReceiveWindow window_;
  std::optional<Received> held_;  // A batch for which the Receiver had no room.
  // The time at which look() acts. While the Hello is awaited, look() refuses the stream as late.
  // While open, it sends a receipt and offers `held_` again. While closing, it cancels the call.
  Instant deadline_ = kNever;
};

}  // namespace godwit::peer
