// The thread on which all streams between nodes live: it waits for gRPC's events and for mail.
// Private to the room; others see Peers.
//
// gRPC wakes it, so mail does too: the bell is an alarm that is due at once. Mail is taken in only
// when the bell is heard, because an alarm may not be set again before.
//
// Owner: Peers. Thread: start, post and stop from its owner's, or where a line says so; the rest
// happens on the peer thread.
#pragma once

#include <grpcpp/alarm.h>
#include <grpcpp/server.h>
#include <atomic>
#include <future>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "base/mailbox.h"
#include "base/runner.h"
#include "cluster/peer/incoming_stream.h"
#include "cluster/peer/link.h"

namespace godwit::peer {

class PeerThread final : public Waker, public IncomingStream::Owner {
 public:
  // Sends that wait to be taken in, and their bytes.
  static constexpr std::size_t kMailItemsMax = 4096;
  static constexpr std::size_t kMailBytesMax = std::size_t{256} * 1024 * 1024;
  // Streams that wait for their first message.
  static constexpr std::size_t kGreetingMax = 64;

  struct Send {
    NodeId to;
    StreamKind stream;
    SendToken token;
    Frames frames;
  };
  struct Connect {
    std::vector<std::string> addresses;
  };
  struct Stop {};
  using Mail = std::variant<Send, Connect, Stop>;

  // Listens before it returns.
  static Result<std::unique_ptr<PeerThread>> start(Settings settings, const Ports& ports);

  // Thread: any. False: `send` is untouched.
  [[nodiscard]] bool post(Send& send);
  void connect(std::vector<std::string> addresses) {
    static_cast<void>(mailbox_.post_always(Connect{std::move(addresses)}));
  }
  void stop();
  // Thread: any.
  void renew(Tls tls) { certificates_.renew(std::move(tls)); }
  [[nodiscard]] const std::string& address() const { return common_->settings.self.address; }
  [[nodiscard]] int port() const { return port_; }

 private:
  PeerThread() = default;

  void wake() override;
  void has_mail(bool ok);
  void run();
  void take_mail();
  void take(Send& send);
  void take(Connect& connect);
  void take(const Stop& stop);
  [[nodiscard]] bool may_know(const std::string& address) const;
  void look(Instant now);
  void pulse(Instant now);
  void sweep();
  void wait_for_call();

  Result<void, Refusal> called() override;

  // In this order: certificates outlive the server, the queue what is on it, the server what it
  // serves.
  Certificates certificates_;
  std::unique_ptr<grpc::ServerCompletionQueue> queue_;
  grpc::AsyncGenericService service_;
  std::unique_ptr<grpc::Server> server_;
  std::unique_ptr<Common> common_;

  int port_ = 0;
  grpc::Alarm bell_;
  EventOf<PeerThread, &PeerThread::has_mail> has_mail_{*this};
  Mailbox<Mail> mailbox_{kMailItemsMax, *this};
  std::atomic<std::size_t> mail_bytes_ = 0;
  std::vector<Mail> mail_;

  std::vector<std::unique_ptr<Link>> links_;
  std::vector<std::unique_ptr<IncomingStream>> incoming_;
  Instant next_pulse_ = Instant::min();
  bool stopping_ = false;
  bool bell_pending_ = false;  // While stopping: somebody is about to ring.
  // Kept when all streams are over but the one that waits for a call.
  std::optional<std::promise<void>> quiet_{std::in_place};
  bool server_is_down_ = false;

  ThreadRunner runner_;
};

}  // namespace godwit::peer
