// IoThread holds the poller, the sockets and the mailbox of one I/O thread, and the loop that
// drives them and the thread's front.
//
// In a turn, the thread waits, parses input that was held back, reads every readable connection
// once, takes in mail and fires deadlines. Then it posts the front's mail, flushes every connection
// that has output with one send, and carries out the front's effects. One small message costs three
// system calls: epoll_wait, recv, send.
//
// Back-pressure between threads: if the receiver's mailbox is full, the mail stays in the front's
// outgoing batch, and later turns append to that batch. Until the batch is posted, this thread is
// stalled. It reads nothing new from clients and sends them nothing, so that no acknowledgement
// overtakes its mail. It retries every kStalledWait, and it still handles incoming mail, deadlines
// and hang-ups. So there is no deadlock: two threads with full mailboxes both keep draining them.
// Incoming mail causes more mail (answers, confirmations), but the number of requests bounds that,
// and only clients can send requests without end.
//
// Owner: the application. The front, the clock and the services outlive it.
// Thread: the owner's for the constructor, start and join; any for begin_stop, mailbox and
// probe().load(); the I/O thread itself for turn.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "base/threads/runner.h"
#include "base/time.h"
#include "broker/front/front.h"
#include "broker/front/shards/shard_port.h"
#include "broker/net/datagrams/datagrams.h"
#include "broker/net/io/authentication_service.h"
#include "broker/net/io/gateway_mover.h"
#include "broker/net/io/handshakes.h"
#include "broker/net/io/io_mail.h"
#include "broker/net/layers/stream.h"
#include "broker/net/probe.h"
#include "broker/net/sockets/closer.h"
#include "broker/net/sockets/flusher.h"
#include "broker/net/sockets/poller.h"
#include "broker/net/sockets/reader.h"
#include "broker/net/sockets/socket_table.h"

namespace godwit::net {

struct IoThreadSettings {
  ThreadIndex self;
  std::vector<std::string> listener_names;  // Indexed by NewSocket::listener.
  std::vector<bool> answered_early;  // PeerInfo::answered_early by listener; empty means all false.
  // The peer of a closing connection may take this long to accept the last bytes.
  Duration close_grace = std::chrono::seconds(5);
  // Connections are closed this long after begin_stop, even if they have unsent output.
  Duration drain_deadline = std::chrono::seconds(5);
  // This many batches and sockets may wait for this thread; beyond that, their senders wait.
  std::size_t mailbox_items_max = 1'024;
  std::size_t read_buffer_bytes = std::size_t{256} << 10U;
  HandshakeSettings handshakes;
  DtlsLimits dtls = {};
  gateway::GatewaySettings gateways;
};

class IoThread final : public AuthenticationReply {
 public:
  struct Needs {
    front::Front& front;
    front::ShardPort& shards;
    AuthenticationService& authentication;
    const Clock& clock;
    MetricSheet& metrics;
    const Log& log;
  };
  IoThread(IoThreadSettings settings, const Needs& needs);
  ~IoThread() override;

  [[nodiscard]] IoMailbox& mailbox() { return mailbox_; }
  // Returns the waker that wakes this thread. Thread: any.
  [[nodiscard]] Waker& waker() { return poller_.waker(); }
  // Gives access to the thread's load.
  [[nodiscard]] const IoProbe& probe() const { return probe_; }
  // Sets the mailboxes of all I/O threads by ThreadIndex, this thread's included. Call it before
  // the first turn.
  void connect(std::vector<IoMailbox*> mailboxes) { mailboxes_ = std::move(mailboxes); }

  void start();
  // Makes the thread notify its clients, drain, and end by the drain deadline.
  void begin_stop(const std::string& server_reference = {}) {
    mailbox_.post_always(Stop{server_reference});
  }
  void join() { runner_.join(); }

  // Runs one turn of the loop and waits at most `longest`. Returns false when the thread has
  // nothing left to do after a stop. The thread that `start` creates calls it, and so do tests.
  [[nodiscard]] bool turn(Duration longest = Duration::max());

  // The threads of the authentication pool call this.
  void authenticated(front::ConnectionId connection, access::AuthenticationResult result) override;

 private:
  // This much output is flushed before more input is read.
  static constexpr std::size_t kFlushAfterBytes = std::size_t{256} << 10U;
  // A stream is not read while it has more unsent encoded bytes (its layers' replies) than this.
  static constexpr std::size_t kStreamUnsentMax = std::size_t{256} << 10U;
  // A stalled thread checks at this interval whether the other mailbox has room.
  static constexpr Duration kStalledWait = std::chrono::milliseconds(1);
  // A turn spends at most this long on sockets, so that shards, deadlines and mail get their time
  // under any client load. The clock is read only every kEventsBetweenLooks events, because reading
  // it costs as much as a short packet.
  static constexpr Duration kHandlingTimeMax = std::chrono::milliseconds(20);
  static constexpr std::size_t kEventsBetweenLooks = 8;

  // A turn takes at most this many new sockets, so that the next turn needs about a millisecond to
  // read their CONNECTs.
  static constexpr std::size_t kArrivalsPerTurn = 32;

  enum class Phase : std::uint8_t { kRunning, kDraining, kDone };

  // Returns how long to wait, and sets the alarm if the wait is for a deadline.
  [[nodiscard]] Duration wait_time(Instant now, Duration longest);
  // Returns true if a loop that began at `since` has used up its time, so that the rest must wait.
  [[nodiscard]] bool is_over_time(std::size_t handled, Instant since) const;
  void handle(std::span<const Poller::Event> events, Instant since, front::Turn& turn);
  void handle(const Poller::Event& event, front::Turn& turn);
  void handle_readable(front::ConnectionIndex index, bool hung_up, front::Turn& turn);
  void read(front::ConnectionIndex index, front::Turn& turn);
  // Reads far enough to see whether a client that waits for its password check, or for admission,
  // has hung up.
  void watch_login(front::ConnectionIndex index, bool hung_up, front::Turn& turn);
  void look_at_unread_logins(Instant now);
  [[nodiscard]] bool has_given_up(front::ConnectionIndex index) const;
  void shake_hands(front::ConnectionIndex index, front::Turn& turn);
  void shake_hands_put_off(front::Turn& turn);
  // Tells the handshakes and the authentication service how fast clients are admitted.
  void pace_newcomers();
  // Parses input that was held back. Returns false if it resumed no connection.
  bool resume_held_back(front::Turn& turn);
  void take_mail(front::Turn& turn);
  // Handles the drained mail. Returns false if the front cannot take the rest yet.
  bool take_drained(front::Turn& turn);
  void flush_if_much(front::Turn& turn);
  void finish_turn(front::Turn& turn);
  // Returns true if there were any effects.
  bool carry_out_effects(front::Turn& turn);
  // Passes the front's requests to the shards and their answers back. Returns true on any answer.
  bool talk_to_shards(front::Turn& turn);
  bool hear_shards(front::Turn& turn);
  void post_mail();
  template <class Part>
  void post_part(std::size_t to, Part front::MailBatch::* part);
  void end_if_drained(Instant now);

  void carry_out(front::CloseConnection& effect, front::Turn& turn);
  void carry_out(front::Authenticate& effect, front::Turn& turn);
  void carry_out(front::HandOver& effect, front::Turn& turn);
  void carry_out(front::ResumeInput& effect, front::Turn& turn);

  void take(front::MailBatch& batch, front::Turn& turn);
  void take(NewSocket& fresh, front::Turn& turn);
  void accept_arrivals(front::Turn& turn);
  void accept(NewSocket& fresh, front::Turn& turn);
  void take(HandedOver& moved, front::Turn& turn);
  void take(AuthenticationDone& done, front::Turn& turn);
  void take(InternalPublishes& publishes, front::Turn& turn);
  void take(FrontCall& call, front::Turn& turn);
  void take(ShardAnswers& answers, front::Turn& turn);
  void take(DatagramSetup& setup, front::Turn& turn);
  void take(Stop& stop, front::Turn& turn);

  [[nodiscard]] front::PeerInfo peer(std::string address, std::uint16_t listener) const;
  // Gives a connection of the front its socket. If the poller is full, the connection is lost.
  void open(front::ConnectionIndex index, HandedOver& parts, front::Turn& turn);

  const IoThreadSettings settings_;
  const Needs needs_;
  const Log log_;
  IoProbe probe_;
  Poller poller_;
  IoMailbox mailbox_;
  std::vector<IoMailbox*> mailboxes_;

  StreamBuffers stream_buffers_;
  gateway::Gateways gateways_;
  SocketTable sockets_;
  Closer closer_;
  Reader reader_;
  Flusher flusher_;
  Handshakes handshakes_;
  DatagramProbe datagram_probe_{needs_.metrics};
  std::unique_ptr<Datagrams> datagrams_;  // It is null on a thread without UDP sockets.
  GatewayMover mover_{{needs_.front, gateways_, sockets_, probe_}};

  Instant working_since_;  // The end of the last wait.
  Phase phase_ = Phase::kRunning;
  Instant alarm_at_ = kNever;  // Time of the poller's alarm; kNever means that it is not set.
  Instant drained_by_ = kNever;
  std::optional<std::uint32_t> put_off_;  // The first event that the last turn had no time for.
  // Limits the events of one wait to the number that a turn can handle. epoll puts a socket that it
  // has reported behind all others, so a socket that is reported but not served might starve.
  std::size_t events_max_ = Poller::kEventsMax;
  bool stalled_ = false;     // A batch waits for room in another mailbox.
  bool has_talked_ = false;  // The shards have been called in this turn.
  bool is_pacing_ = false;
  std::size_t flush_above_ = kFlushAfterBytes;
  std::deque<NewSocket> arrivals_;  // The connection limit bounds this queue.
  // An UnreadLogin is a client that waits for a password check or for admission. Its socket is not
  // read any further, so no event reports when the client closes it.
  struct UnreadLogin {
    Instant due;
    front::ConnectionId connection;
  };
  std::deque<UnreadLogin> unread_logins_;
  // The following containers are reused from turn to turn.
  std::vector<front::ConnectionIndex> resumable_;
  std::vector<front::ConnectionIndex> resuming_;
  std::vector<IoMail> mail_;  // Drained mail; the first `mail_taken_` items are handled.
  std::size_t mail_taken_ = 0;
  bool mail_due_ = false;  // The thread was woken for mail and has not handled all of it.
  front::Effects effects_;
  std::vector<records::Answer> shard_answers_;
  std::vector<IoMail> finished_mail_;  // Emptied batches, which the next sender reuses.

  ThreadRunner runner_;
};

}  // namespace godwit::net
