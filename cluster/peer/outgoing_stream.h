// An OutgoingStream is a stream that this node has opened to another node and sends on. It is
// private to the room. In the state `greeting` it waits for the other node's Hello.
//
//   calling ──► greeting ──► open ──► closing ──► over
//      └────────────┴───────────────────▲  gRPC still holds operations of a stream that is closing
//
// A Link owns the stream until it is over. Only the peer thread uses it.
#pragma once

#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/generic/generic_stub.h>
#include <memory>
#include <optional>
#include <string>

#include "cluster/peer/common.h"
#include "cluster/peer/support/event.h"

namespace godwit::peer {

class OutgoingStream {
 public:
  class Owner {
   public:
    // Called with the Hello of the other node. An error closes the stream.
    virtual Result<void, Refusal> greeted(const Hello& hello) = 0;
    // Called when the stream has ended; no further call follows.
    virtual void over() = 0;

   protected:
    ~Owner() = default;
  };

  OutgoingStream(Common& common, Owner& owner, StreamKind kind, const std::string& address,
                 const std::shared_ptr<grpc::Channel>& channel);

  // The stream must be open.
  void send(NodeId to, SendToken token, Bytes frames);
  // Sends a pulse if the stream was quiet since the last call and the other node knows pulses.
  void pulse();
  void close();

  [[nodiscard]] bool is_open() const { return state_ == State::kOpen; }
  [[nodiscard]] bool is_over() const { return state_ == State::kOver; }
  // Appends the tokens of all unconfirmed sends to `lost`.
  void lose_all(std::vector<SendToken>& lost) { queue_.lose_all(lost); }
  // Returns why the stream ended: a refusal by either node, or gRPC's error. The text is empty if
  // the stream was only closed along with the others.
  [[nodiscard]] std::string why() const;
  // Returns whether the other node refused the stream for a reason other than its own shutdown.
  [[nodiscard]] bool was_refused() const;
  // Returns the refusal by either node, if there was one.
  [[nodiscard]] std::optional<Refusal> refusal() const;

 private:
  enum class State : std::uint8_t { kCalling, kGreeting, kOpen, kClosing, kOver };

  void started(bool ok);
  void on_read(bool ok);
  void on_written(bool ok);
  void finished(bool ok);

  [[nodiscard]] Result<void, Refusal> take(ByteView message);
  void confirm(ByteView receipt);
  void write_next();
  void finish_if_idle();

  Common& common_;
  Owner& owner_;
  const StreamKind kind_;
  const std::string address_;

  grpc::ClientContext context_;
  grpc::GenericStub stub_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream_;
  grpc::Status status_;
  grpc::ByteBuffer incoming_;

  EventOf<OutgoingStream, &OutgoingStream::started> started_{*this};
  EventOf<OutgoingStream, &OutgoingStream::on_read> read_{*this};
  EventOf<OutgoingStream, &OutgoingStream::on_written> written_{*this};
  EventOf<OutgoingStream, &OutgoingStream::finished> finished_{*this};

  State state_ = State::kCalling;
  bool starting_ = true;  // These three flags mean that such a gRPC operation is pending.
  bool reading_ = false;
  bool writing_ = false;
  bool has_written_ = false;  // A batch has begun since the last call of `pulse`.

  std::optional<Refusal> refusal_;  // The reason, if this node refused the stream.
  NodeId to_;
  bool has_pulses_ = false;
  std::size_t credit_bytes_ = 0;
  SendQueue queue_;
};

// Returns the gRPC method name of a stream, such as "/godwit.peer.v1/raft".
[[nodiscard]] const std::string& method_of(StreamKind kind);

}  // namespace godwit::peer
