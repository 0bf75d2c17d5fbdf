// A PeerThread runs the streams to and from the nodes that have their seats at it. It waits for
// gRPC's events and for mail. It is private to the room; other rooms use Peers.
//
// A mailbox is drained only when its bell has rung, because the bell must not ring again earlier.
//
// A call stays bound to the completion queue that took it. So a thread that has lent an incoming
// stream to another thread passes its events on, and does not stop before that stream is over.
//
// Peers owns this object. Any thread may call post() and connect(), and the owner's thread calls
// the other public methods. The private methods run on the peer thread.
#pragma once

#include <grpcpp/server.h>
#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <utility>
#include <variant>
#include <vector>

#include "base/threads/mailbox.h"
#include "base/threads/runner.h"
#include "cluster/peer/incoming_stream.h"
#include "cluster/peer/link.h"
#include "cluster/peer/support/bell.h"
#include "cluster/peer/support/shared_random.h"

namespace godwit::peer {

class PeerThread;  // NOLINT(cppcoreguidelines-virtual-class-destructor): the class is final.

// A ThreadGroup holds the peer threads and what they share. It is complete before they start.
struct ThreadGroup {
  ThreadGroup(std::size_t count, Random& its_random);

  Seats seats;
  SharedRandom random;
  std::atomic<std::size_t> mail_bytes = 0;
  std::mutex connect_mutex;  // It gives all threads the lists of members in the same order.
  std::string address;
  int port = 0;

  // The order matters: the certificates outlive the server, the queues outlive their operations,
  // and the server outlives its streams.
  Certificates certificates;
  std::vector<std::unique_ptr<grpc::ServerCompletionQueue>> queues;
  grpc::AsyncGenericService service;
  std::unique_ptr<grpc::Server> server;
  std::vector<std::unique_ptr<PeerThread>> threads;
};

// NOLINTNEXTLINE(cppcoreguidelines-virtual-class-destructor): the class is final.
class PeerThread final : public IncomingStream::Owner {
 public:
  // These limit the sends in one mailbox, and the bytes in those of all threads.
  static constexpr std::size_t kMailItemsMax = 16384;
  static constexpr std::size_t kMailBytesMax = std::size_t{256} * 1024 * 1024;
  // Limit on the streams that wait for their first message. All 64 members and all applicants
  // may dial at once, with four streams each. As many may be moving to this thread.
  static constexpr std::size_t kGreetingMax = 512;

  struct Send {
    NodeId to;
    StreamKind stream;
    SendToken token;
    Frames frames;
  };
  struct Connect {
    Members members;
    SeatsByAddress seats;
  };

  PeerThread(ThreadGroup& group, std::size_t number, const Settings& settings, const Ports& ports);
  void start();

  // If this returns false, `send` is unchanged.
  [[nodiscard]] bool post(Send& send);
  using Task = std::function<void()>;
  [[nodiscard]] bool post(Task task) {
    Mail mail(std::move(task));
    return mailbox_.post(mail);
  }
  void connect(Connect list) { static_cast<void>(mailbox_.post_always(std::move(list))); }
  // Closes all streams. The future is ready when they are over.
  [[nodiscard]] std::future<void> close();
  // Ends the thread. The streams of all threads must be over, and the server must be down.
  void join();

 private:
  struct Stop {};
  using Mail = std::variant<Send, Task, Connect, Stop>;

  // The peer threads tell each other these things, also while they stop.
  using Lent = std::unique_ptr<IncomingStream>;
  struct Passed {
    Event* event;
    bool ok;
  };
  struct LentIsOver {};
  using Note = std::variant<Lent, Passed, LentIsOver>;

  void tell(std::size_t thread, Note note);
  void on_notes(bool ok);
  void sweep_incoming();
  void on_mail(bool ok);
  void run();
  void take_mail();
  void take(Send& send);
  static void take(const Task& task) { task(); }
  void take(Connect& list);
  void take(const Stop& stop);
  [[nodiscard]] bool may_know(const std::string& address) const;
  void look(Instant now);
  void pulse(Instant now);
  void sweep();
  void wait_for_call();

  Result<void, Refusal> called() override;
  Result<Seat, Refusal> seat_of(const std::string& address) override;

  ThreadGroup& group_;
  Common common_;

  EventOf<PeerThread, &PeerThread::on_mail> mail_event_{*this};
  Bell bell_{common_.queue, mail_event_};
  Mailbox<Mail> mailbox_{kMailItemsMax, bell_};
  std::vector<Mail> mail_;

  EventOf<PeerThread, &PeerThread::on_notes> notes_event_{*this};
  Bell notes_bell_{common_.queue, notes_event_};
  Mailbox<Note> notes_box_{0, notes_bell_};  // Each stream has at most three notes in it.
  std::vector<Note> notes_;
  std::atomic<std::size_t> arriving_ = 0;  // This many streams are moving to this thread.
  std::size_t lent_ = 0;  // Other threads have this many streams whose calls this one took.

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
