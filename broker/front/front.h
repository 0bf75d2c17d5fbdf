// A front is one I/O thread's share of the broker: its connections, sessions, subscriptions and
// retained messages, and the path of every packet through them.
//
// The class is pure. Bytes and events come in through these calls, bytes go out through write
// buffers, and everything else goes out through effects and mail. It uses no clock, socket, disk,
// thread or randomness of its own, so the server, the simulator and the fuzzers run the same code.
//
// The caller (broker/net, or a test) does this in each turn:
//
//   receive / written / lost / adopt / mail / authenticated / tick   any number of times
//   for each of outgoing(): send its publishes to that thread
//   for each of outgoing(): send its control messages to that thread
//   for each of take_dirty(): check_leases, send write_buffer(c), report written(c, n)
//   for each of effects(): carry it out
//
// Thread: the I/O thread it belongs to.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/access/authentication/authentication.h"
#include "broker/access/rules/policy.h"
#include "broker/front/common/effects.h"
#include "broker/front/common/ids.h"
#include "broker/front/common/settings.h"
#include "broker/front/delivery/mail.h"
#include "broker/front/state/connection.h"
#include "broker/front/state/peer.h"
#include "broker/front/state/write_buffer.h"
#include "broker/records/group_list.h"
#include "broker/records/shard_mail.h"

namespace godwit::front {

class Directory;
class GatewayPort;
class OperatorPublishes;
class OperatorReads;
class Steering;

// The caller makes one Turn per pass of its loop.
struct Turn {
  Instant now;          // Updated when input arrives: the process may have been paused.
  Instant begun = now;  // Timeouts use this time: all input from before it has been read.
};

class Front {
 public:
  Front(const FrontSettings& settings, const std::shared_ptr<const access::Policy>& policy,
        Random& random, MetricSheet& metrics, const Log& log, Instant now);
  ~Front();
  Front(const Front&) = delete;
  Front& operator=(const Front&) = delete;

  // Accepts a new peer. Its CONNECT deadline runs from `turn.now`, unless a handshake comes first.
  // Returns nothing while the front stops; the caller then closes the socket. A gateway's socket is
  // accepted even then, because a request that comes from another thread must get its answer.
  [[nodiscard]] std::optional<ConnectionIndex> accept(PeerInfo peer, Turn& turn);

  // Records the peer's identity from TLS or a load balancer, and restarts its CONNECT deadline from
  // `turn.now`. The call is optional and must come before the peer's first byte.
  void identified(ConnectionIndex connection, PeerIdentity identity, Turn& turn);
  // Shows a connection, for its id and its address. The reference is valid until `release`.
  [[nodiscard]] const Connection& at(ConnectionIndex connection) const;
  // Processes bytes from a peer, without changing them, and returns how many were used. The rest is
  // the start of an unfinished packet, or input that is held back (see wants_input). The caller
  // passes the rest again, followed by any new bytes.
  [[nodiscard]] std::size_t receive(ConnectionIndex connection, std::span<const std::byte> input,
                                    Turn& turn);
  // Returns true if no publish waits for shards, including those of disconnected clients.
  // Client events count too, but only for EventPublisher::kStopGrace after `stop`.
  [[nodiscard]] bool is_settled() const;
  // Returns false while a connection's input must wait: for authentication, for its session, for
  // the end of a fan-out over several turns, or because its peer does not read the replies. The
  // caller then stops reading until ResumeInput. Also returns false once the connection is closing.
  [[nodiscard]] bool wants_input(ConnectionIndex connection) const;
  // Reports input that cannot be read now, so that the peer does not count as idle.
  void note_unread(ConnectionIndex connection, const Turn& turn);
  // Reports that `count` bytes of the write buffer have been written to the socket.
  void written(ConnectionIndex connection, std::size_t count, Turn& turn);
  // Reports that the peer has closed or the socket has failed. The call is not allowed after
  // CloseConnection or HandOver was carried out. Pending effects for the connection are cancelled.
  void lost(ConnectionIndex connection, Turn& turn);
  // Frees the slot and drops the write buffer, after CloseConnection, HandOver or `lost`.
  void release(ConnectionIndex connection);

  // Returns true while the connection's password or other credentials are being checked.
  [[nodiscard]] bool awaits_authentication(ConnectionId connection) const;
  // Returns true while the connection waits for authentication or for admission
  // (connections/admission/admission.h).
  [[nodiscard]] bool waits_outside(ConnectionId connection) const;
  // Returns how many clients have left the admission queue since the last call, or nothing if the
  // queue is short.
  [[nodiscard]] std::optional<std::size_t> take_departures();
  // Answers an Authenticate effect. The call is ignored if the connection has gone.
  void authenticated(ConnectionId connection, access::AuthenticationResult result, Turn& turn);
  // Takes a connection from another thread's HandOver, and continues its CONNECT here.
  [[nodiscard]] ConnectionIndex adopt(PeerInfo peer, std::unique_ptr<PendingConnect> connect,
                                      Turn& turn);
  // Processes the answers of the node's shards to this front, in order.
  void answers(const std::vector<records::Answer>& answers, Turn& turn);
  // know_route and know_retained run before the first connection. They load the subscriptions of
  // persistent sessions and the retained messages that the shards store.
  void know_route(const records::RouteTold& route);
  // Reports that a shared group has a session of its own. The call comes after all routes.
  void know_group(TenantId tenant, records::GroupId group);
  void know_retained(std::string_view record, std::chrono::milliseconds age, Instant now);

  // Processes a batch from another front. The front empties the batch, and leaves its memory to the
  // caller for reuse where possible. The call is allowed only while wants_mail() is true.
  void mail(MailBatch& batch, Turn& turn);
  // Returns false while the publishes of the last batch go out over several turns. The caller keeps
  // new batches until then.
  [[nodiscard]] bool wants_mail() const;
  // Handles expired deadlines and does the next slice of work that takes several turns. The caller
  // calls it once a turn, before it flushes output. A turn is due when next_deadline is reached;
  // Instant::min() means at once.
  void tick(Turn& turn);
  [[nodiscard]] Instant next_deadline() const;

  // Replaces the policy. The new one also applies to existing subscriptions and queued messages.
  // The change disconnects no client.
  void set_policy(const access::Policy& policy, Turn& turn);
  // Publishes for the broker itself ($SYS) at QoS 0, with RETAIN if retained messages are offered.
  void publish_internal(std::string_view topic, std::string_view payload, Turn& turn);
  // Stops accepting connections, publishes wills, sends 0x8B to 5.0 clients, and closes each
  // connection once its write buffer is written. `connection_count` reaches 0 when that is done.
  // `waiting_wills` is the result of ShardPort::leave. With a `server_reference`, the code is 0x9C.
  void stop(std::span<const records::WillToMatch> waiting_wills, Turn& turn,
            std::string_view server_reference = {});

  // These give an operator's requests access to the front, for one call before `tick`.
  [[nodiscard]] Directory& directory(Turn& turn);
  [[nodiscard]] Steering& steering(Turn& turn);
  struct Messages {
    OperatorPublishes& publishes;
    OperatorReads& reads;
  };
  [[nodiscard]] Messages operator_messages(Turn& turn);

  [[nodiscard]] GatewayPort& gateway_port();

  // The following functions return the output of the turn. The caller empties the effects and swaps
  // the outgoing batches with empty ones. `take_dirty` moves the connections whose write buffer has
  // grown since the last call to `out`, each once; `out` must be empty.
  void take_dirty(std::vector<ConnectionIndex>& out);
  // This call ends a turn, so it also tells the other fronts how much memory this one holds.
  [[nodiscard]] Effects& effects();
  [[nodiscard]] std::vector<MailBatch>& outgoing();  // Indexed by thread; its own stays empty.
  // Returns the mail to the shards. The caller sends it after the mail to other fronts.
  [[nodiscard]] records::ShardMail& shard_mail();
  // Suspends or closes the clients whose lease has run out (P-7). The process may be paused at any
  // point of a turn, so the caller reads the clock and calls this before it sends to a socket.
  void check_leases(const Turn& turn);
  // Returns the bytes that may be sent now.
  [[nodiscard]] const WriteBuffer& write_buffer(ConnectionIndex connection) const;
  // Returns the bytes in all write buffers, so that the caller can flush before it reads more.
  [[nodiscard]] std::size_t output_bytes() const;

  [[nodiscard]] std::size_t connection_count() const;

  // Parts is internal to this room and is defined in parts.h.
  struct Parts;

 private:
  std::unique_ptr<Parts> parts_;
};

}  // namespace godwit::front
