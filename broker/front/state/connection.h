// A Connection is the front's state for one network connection: the protocol state of section 4.2
// and the bytes that wait to be sent. The socket itself is in broker/net.
//
// Thread: the front's.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/time.h"
#include "broker/access/authentication/authentication.h"
#include "broker/front/common/ids.h"
#include "broker/front/common/rates/membership.h"
#include "broker/front/state/pending_connect.h"
#include "broker/front/state/topic_aliases.h"
#include "broker/front/state/write_buffer.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/types/types.h"
#include "broker/records/ids.h"

namespace godwit::front {

struct SessionSlot;

// A connection passes through the following states in this order.
struct AwaitConnect {};
struct Authenticating {
  std::unique_ptr<PendingConnect> connect;
};
struct Exchanging {  // The client must reply with AUTH or DISCONNECT.
  std::unique_ptr<PendingConnect> connect;
  std::unique_ptr<access::AuthenticationExchange> exchange;
};
struct AwaitOpen {  // The home of the client id has been asked who owns it.
  std::unique_ptr<PendingConnect> connect;
};
struct AwaitShard {  // The client waits for admission, then for its shard to open the session.
  std::unique_ptr<PendingConnect> connect;
};
struct Open {
  SessionSlot* slot;  // Never null; the slot points back.
};
struct HandedOver {};  // The socket moves to another front, with the unparsed input.
struct Closed {};      // No more input is read; the write buffer may still hold final packets.
struct Vacant {};      // The slot is free.
// A socket that does not speak MQTT is in this state until it is closed (delivery/gateway_port.h).
struct AtGateway {
  bool reads = true;
};

using ConnectionState = std::variant<Vacant, AwaitConnect, Authenticating, Exchanging, AwaitOpen,
                                     AwaitShard, Open, HandedOver, Closed, AtGateway>;

// The re-authentication state of an open connection whose CONNECT named an authentication method
// (section 4.12.1).
struct Reauthentication {
  enum class Phase : std::uint8_t {
    kNone,
    kAsked,     // The authentication method is computing its reply.
    kAnswered,  // The client has to send the next step.
    kStoring,   // The session's shard has yet to confirm the new login.
  };
  std::string method;
  Phase phase = Phase::kNone;
  std::unique_ptr<access::AuthenticationExchange> exchange = nullptr;
  Bytes last_data = {};  // The data of the AUTH that waits for the shard.
  Instant paid_until{};  // Each renewal of a grant moves this time on (connections/auth_flow.h).
};

// A connection has this part only if its login ends, can be repeated, or has a tenant.
struct LoginState {
  access::LoginEnd end;
  std::unique_ptr<Reauthentication> again = nullptr;  // Null if CONNECT named no method.
  std::unique_ptr<Membership> membership = nullptr;
};

// Publishes of one client that wait for their acknowledgement; see shards/pending_acks.h.
struct PendingAckLine {
  std::uint64_t first = 0;  // Number of the next acknowledgement to send; 0 means none.
  std::uint64_t last = 0;
  std::uint64_t last_early = 0;  // Number of the last publish that was acknowledged early.
  std::uint64_t fanout = 0;      // Number of the acknowledgement that waits for a long fan-out.
  std::uint32_t count = 0;
  bool held_back = false;  // Nothing is read from this client.
  // The rest tells a seldom sender from a client that waits for answers (shards/beat.h).
  bool is_on_beat = false;
  bool was_hasty = false;
  Instant last_publish = Instant::min();
  Instant last_output = Instant::min();
};

// Holds what a TLS handshake has proven. The texts are those of PeerIdentity.
struct TlsProof {
  std::string name;
  std::string chain;
};

struct Connection {
  ConnectionId id;
  ConnectionState state;
  WriteBuffer write_buffer;

  mqtt::ProtocolVersion version = mqtt::ProtocolVersion::k5_0;
  bool dirty = false;               // In the front's list of connections to flush.
  bool answered_early : 1 = false;  // Copied from PeerInfo.
  bool is_bridge : 1 = false;       // The CONNECT had mqtt::kBridgeBit.
  bool is_local : 1 = false;        // The peer is a PeerKind::kLocalClient.
  bool is_connector : 1 = false;    // The peer is a PeerKind::kConnector.
  bool is_quiet : 1 = false;        // Copied from PeerInfo.
  bool is_suspended : 1 = false;    // Input and output wait for the renewal of a lease (P-7).
  bool wants_reasons : 1 = false;   // MQTT-3.1.2-29: a PUBACK may have a Reason String.
  bool is_mounted : 1 = false;      // The client has a tenant, and so a membership.
  bool fanning_out = false;         // Input waits for a fan-out over several turns.
  bool had_its_turn = false;        // No more input is processed in this turn.
  // Input is paused until shards reply. The client waits for routes (packets/route_wait.h), its
  // session (connections/session_on_demand.h), an earlier packet
  // (packets/subscribe/subscribe_order.h), space for a retained message
  // (retained/retained_quota.h), or the large publishes of other clients
  // (packets/large_publishes.h).
  bool waits_for_shards = false;
  // Input is paused because too many retained QoS 0 bytes are not stored yet
  // (shards/shard_publisher.h).
  bool waits_for_retained : 1 = false;
  bool waits_for_rate : 1 = false;  // Input is paused until a publish is due (delivery/throttle.h).
  bool is_metered : 1 = false;      // Each publish has to pass the throttle.
  bool has_drained : 1 = false;     // The next UNSUBSCRIBE has waited (packets/group_leaves.h).
  // Input is paused for a drain or barrier. It is still read after a reset, and before a takeover.
  bool waits_for_drain : 1 = false;
  bool has_held_packet : 1 = false;  // A packet has waited for a drain, and is not read again yet.
  bool queue_refuses : 1 = false;    // The session was opened with QueueLimits::refuses.
  // A close is due: the front stops, or has refused a publish (connections/lifecycle.h).
  bool reads_no_more : 1 = false;
  // Nothing more is sent: the client has sent DISCONNECT (MQTT-3.14.4-1), or another connection
  // owns the session (P-9).
  bool silenced = false;
  std::uint16_t keep_alive_seconds = 0;            // 0 means no keep alive.
  std::uint16_t listener = 0;                      // Copied from PeerInfo::listener_number.
  std::uint32_t maximum_packet_size = UINT32_MAX;  // The client's limit for packets sent to it.
  std::unique_ptr<TopicAliases> aliases;           // Null if neither direction uses aliases.
  std::unique_ptr<LoginState> login;               // Null without end, method and tenant.
  std::unique_ptr<PendingAckLine> pending_acks;    // Null until a publish has to wait.
  // Time of the last complete packet; until the connection is open, time of the last connect step.
  Instant last_packet{};
  Instant timer_armed = kNever;           // Deadline in the timer wheel; kNever if there is none.
  std::string address;                    // For logs.
  std::unique_ptr<const TlsProof> proof;  // Null without a certificate or a pre-shared key.

  // Returns an empty text if no certificate or key names the client.
  [[nodiscard]] std::string_view certificate_name() const {
    return proof == nullptr ? std::string_view() : proof->name;
  }
  [[nodiscard]] std::string_view certificate_chain() const {
    return proof == nullptr ? std::string_view() : proof->chain;
  }

  // The connection must be mounted.
  [[nodiscard]] const Membership& membership() const { return *login->membership; }

  template <class State>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<State>(state);
  }
  // Returns true if the front serves a client on this connection.
  [[nodiscard]] bool has_client() const {
    return !is<Closed>() && !is<HandedOver>() && !is<AtGateway>();
  }
  // Returns true if the connection's input waits only because it has used up its share of this
  // turn, or for its own long fan-out. The input resumes by itself within a few turns, so the
  // caller keeps the received bytes even if the peer has gone.
  [[nodiscard]] bool waits_for_turn() const { return (fanning_out || had_its_turn) && is<Open>(); }
  // Returns the number of the oldest acknowledgement that the client waits for; 0 means none.
  [[nodiscard]] std::uint64_t first_pending_ack() const {
    return pending_acks == nullptr ? 0 : pending_acks->first;
  }
  // Returns true if input is paused because too many of the client's publishes are not safe yet.
  [[nodiscard]] bool waits_for_disk() const {
    return pending_acks != nullptr && pending_acks->held_back;
  }
  [[nodiscard]] bool delays_takeover() const { return waits_for_drain || has_held_packet; }
  // Returns true if the broker has paused the input. The keep alive does not expire meanwhile.
  [[nodiscard]] bool is_held_back() const {
    return waits_for_retained || waits_for_drain || reads_no_more || waits_for_rate ||
           fanning_out || waits_for_shards || is_suspended || waits_for_disk();
  }
  // Returns the session, or null if the connection is not open.
  [[nodiscard]] SessionSlot* slot() const {
    const Open* open = std::get_if<Open>(&state);
    return open != nullptr ? open->slot : nullptr;
  }
};

// An idle connection may cost 700 bytes (see state/session_table.h). The bytes of this struct are:
// ids 8, state 24, write buffer 24, small values 16, rarely used parts 32, times 16, address 32.
static_assert(sizeof(Connection) <= 152);

// Returns the client id. It is empty before the CONNECT has been read, and after the connection was
// closed.
[[nodiscard]] std::string_view client_id_of(const Connection& connection);

// Returns null before the login, and after the end of the connection.
[[nodiscard]] const access::Principal* principal_of(const Connection& connection);

// Returns the context for decoding the packets of this client. A mount does not count for a limit.
[[nodiscard]] mqtt::DecodeContext decode_context(const Connection& connection,
                                                 const mqtt::CodecLimits& limits);

// MQTT-3.1.2-22: returns the time of the last packet plus one and a half times the keep alive, or
// kNever if there is no keep alive.
[[nodiscard]] Instant keep_alive_deadline(const Connection& connection);

// Returns the end of the login of an open connection.
[[nodiscard]] inline access::LoginEnd login_end_of(const Connection& connection) {
  return connection.login != nullptr ? connection.login->end : access::LoginEnd();
}

// Returns the number by which shards know a connection. It consists of the thread, the slot, and
// the low bits of the generation.
[[nodiscard]] records::ConnectionNumber number_of(ThreadIndex thread, const ConnectionId& id);

// The connections of one front, by index; slots are reused with a new generation.
class ConnectionTable {
 public:
  Connection& add(Instant now);
  void remove(Connection& connection);

  [[nodiscard]] Connection& at(ConnectionIndex index) {
    return (*blocks_[index.value() / kBlock])[index.value() % kBlock];
  }
  [[nodiscard]] const Connection& at(ConnectionIndex index) const {
    return (*blocks_[index.value() / kBlock])[index.value() % kBlock];
  }
  // Returns null if the connection no longer exists.
  [[nodiscard]] Connection* find(const ConnectionId& id);
  // Finds a connection by the number that shards use for it (number_of).
  [[nodiscard]] Connection* find(records::ConnectionNumber number);
  [[nodiscard]] std::size_t size() const { return size_; }
  // All indexes are below this number.
  [[nodiscard]] std::uint32_t slots() const { return end_; }

  template <class Visit>
  void for_each(Visit visit) {
    for (std::uint32_t index = 0; index < end_; ++index) {
      if (Connection& connection = at(ConnectionIndex(index)); !connection.is<Vacant>()) {
        visit(connection);
      }
    }
  }

 private:
  static constexpr std::uint32_t kBlock = 64;
  // Blocks never move, and are freed only with the table.
  std::vector<std::unique_ptr<std::array<Connection, kBlock>>> blocks_;
  std::uint32_t end_ = 0;  // Number of slots that were ever used.
  std::vector<ConnectionIndex> free_;
  std::size_t size_ = 0;
};

[[nodiscard]] inline bool has_retain_flag(const mqtt::Frame& frame) {
  return (frame.flags & 1U) != 0;
}

// Decodes a PUBLISH that may have to wait, with the topic of its alias. Returns nothing for any
// other packet, and for one that is malformed or has an unknown alias.
[[nodiscard, gnu::noinline]] std::optional<mqtt::Publish> peek_publish(
    const Connection& connection, const mqtt::Frame& frame, const mqtt::CodecLimits& limits);

}  // namespace godwit::front
