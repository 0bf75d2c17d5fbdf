// Handles CONNECT (section 3.1). The order of the steps keeps refused clients from having any
// effect: parse, authenticate, authorize the will, look up the owner of the client id, wait for
// admission, check the session's principal, take over. If the existing session belongs to this
// front and not to a shard, the last two steps come before admission.
//
//   ConnectFlow ──► SessionOpens: admission, shard ──► SessionStart: CONNACK
//
// Most steps wait for a reply, and authentication may wait several times (connections/auth_flow.h).
// The connection's state holds the pending data.
//
// Thread: the front's. Pure.
#pragma once

#include <vector>

#include "broker/front/connections/admission/assigned_ids.h"
#include "broker/front/connections/session_opens.h"

namespace godwit::front {

class ConnectFlow {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    ConnectionTable& connections;
    SessionTable& sessions;
    ClientIds& client_ids;
    Admission& admission;
    SessionOpens& session_opens;
    Lifecycle& lifecycle;
    Wire& wire;
    AssignedIds assigned_ids;
    FrontProbe& probe;
    const Log& log;
    RateGate rate_gate;
  };
  explicit ConnectFlow(const Needs& needs) : needs_(needs) {}

  // Handles a CONNECT. MQTT-3.1.0-2: a second CONNECT is a protocol error.
  void connect(Connection& connection, const mqtt::Frame& frame, Instant now);
  // Continues or refuses a CONNECT when the result of its authentication arrives.
  void authenticated(Connection& connection, access::AuthenticationResult&& result, Instant now);
  // Continues an authenticated CONNECT whose connection another front has handed over.
  void adopted(Connection& connection, std::unique_ptr<PendingConnect> connect, Instant now);
  // Handles the reply from the home of the client id.
  void hear_owner(const OpenAnswer& answer, Instant now);
  // Takes over the sessions of this front that new connections have asked for. This runs at the end
  // of the turn, because the old socket may hold an unread DISCONNECT, which decides whether the
  // will is published.
  void take_over_waiting(ShardLink& link, Instant now);
  [[nodiscard]] bool has_waiting() const { return !take_overs_.empty() && pause_ != Pause::kLasts; }

 private:
  void assign_for_tenant(const Connection& connection, PendingConnect& connect, Instant now);
  // Refuses the CONNECT if there is a refusal.
  [[nodiscard]] bool is_refused(Connection& connection, const PendingConnect& connect,
                                const std::optional<tenancy::Refusal>& refusal);
  // Refuses a banned client.
  [[nodiscard]] bool is_banned(Connection& connection, std::string_view client_id,
                               std::string_view user_name, Instant now);
  // Returns the reason to refuse this CONNECT before authentication, or kSuccess.
  [[nodiscard]] mqtt::ReasonCode check(const Connection& connection,
                                       const mqtt::Connect& packet) const;
  void ask_owner(Connection& connection, std::unique_ptr<PendingConnect> connect, Instant now);
  // Returns the connection that waits for this answer. If it has closed, disposes of the answer
  // and returns null.
  [[nodiscard]] Connection* asker_of(const OpenAnswer& answer);
  // Returns the session with this client id if this front decides who gets it, or else null.
  [[nodiscard]] SessionSlot* own_session(const session::SessionKey& key);
  void take_over(Connection& connection, std::unique_ptr<PendingConnect> connect, SessionSlot& slot,
                 Instant now);

  Needs needs_;
  std::vector<OpenAnswer> take_overs_;
  // The takeovers wait once, and in order, while a former connection has input behind a drain.
  enum class Pause : std::uint8_t { kNone, kLasts, kOver };
  Pause pause_ = Pause::kNone;
};

}  // namespace godwit::front
