// PeerThread runs all streams between nodes. It waits for gRPC's events and for mail. It is private
// to the room; other rooms use Peers.
//
// The thread waits inside gRPC, so mail wakes it with `bell_`, a gRPC alarm that is due at once.
// The mailbox is drained only when the alarm has fired, because it must not be set again earlier.
//
// Peers owns this object. The owner's thread calls start() and stop(); any thread may call post(),
// connect() and renew(). The private methods, except wake(), run on the peer thread.
#pragma once

#include <grpcpp/alarm.h>
#include <grpcpp/server.h>
#include <atomic>
#include <future>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "base/threads/mailbox.h"
#include "base/threads/runner.h"
#include "cluster/peer/incoming_stream.h"
#include "cluster/peer/link.h"

namespace godwit::peer {

class PeerThread final : public Waker, public IncomingStream::Owner {
 public:
  // Limits on the number and the bytes of the sends in the mailbox.
  static constexpr std::size_t kMailItemsMax = 16384;
  static constexpr std::size_t kMailBytesMax = std::size_t{256} * 1024 * 1024;
  // Limit on the streams that wait for their first message. All 64 members and all applicants
  // may dial at once, with four streams each.
  static constexpr std::size_t kGreetingMax = 512;

  struct Send {
    NodeId to;
    StreamKind stream;
    SendToken token;
    Frames frames;
  };
  struct Stop {};
  using Mail = std::variant<Send, Members, Stop>;

  // Starts the thread. The node is listening when this function returns.
  static Result<std::unique_ptr<PeerThread>> start(Settings settings, const Ports& ports);

  // Any thread may call this. If it returns false, `send` is unchanged.
  [[nodiscard]] bool post(Send& send);
  void connect(Members members) { static_cast<void>(mailbox_.post_always(std::move(members))); }
  void stop();
  // Thread: any.
  void renew(Tls tls) { certificates_.renew(std::move(tls)); }
  [[nodiscard]] const std::string& address() const { return common_->settings.self.address; }
  [[nodiscard]] int port() const { return port_; }

 private:
  PeerThread() = default;

  void wake() override;
  void on_mail(bool ok);
  void run();
  void take_mail();
  void take(Send& send);
  void take(Members& members);
  void take(const Stop& stop);
  [[nodiscard]] bool may_know(const std::string& address) const;
  void look(Instant now);
  void pulse(Instant now);
  void sweep();
  void wait_for_call();

  Result<void, Refusal> called() override;

  // The order matters: the certificates outlive the server, the queue outlives its operations, and
  // the server outlives its streams.
  Certificates certificates_;
  std::unique_ptr<grpc::ServerCompletionQueue> queue_;
  grpc::AsyncGenericService service_;
  std::unique_ptr<grpc::Server> server_;
  std::unique_ptr<Common> common_;

  int port_ = 0;
  grpc::Alarm bell_;
  EventOf<PeerThread, &PeerThread::on_mail> mail_event_{*this};
  Mailbox<Mail> mailbox_{kMailItemsMax, *this};
  std::atomic<std::size_t> mail_bytes_ = 0;
  std::vector<Mail> mail_;

  std::vector<std::unique_ptr<Link>> links_;
  std::vector<std::unique_ptr<IncomingStream>> incoming_;
  Instant next_pulse_ = Instant::min();
  bool stopping_ = false;
  bool bell_pending_ = false;  // While stopping: another thread is about to set `bell_`.
  // This promise is fulfilled when all streams are over, except the one that waits for a call.
  std::optional<std::promise<void>> quiet_{std::in_place};
  bool server_is_down_ = false;

  ThreadRunner runner_;
};

}  // namespace godwit::peer
