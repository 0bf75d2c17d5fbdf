// SessionOpens takes a CONNECT through admission to the shard of its client id, and handles the
// shard's reply. Every CONNECT asks that shard, even if its session stays in this front (P-12).
//
// Thread: the front's. Pure.
#pragma once

#include <memory>
#include <string_view>

#include "broker/front/connections/admission/admission.h"
#include "broker/front/connections/admission/rate_gate.h"
#include "broker/front/connections/session_on_demand.h"
#include "broker/front/connections/session_start.h"

namespace godwit::front {

// These are Reason Strings of a CONNACK.
inline constexpr std::string_view kSessionOfAnotherUser =
    "another user has a session with this client id";
inline constexpr std::string_view kTooManyWait =
    "so many clients wait to be let in that this one would give up first";

class SessionOpens {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    SessionTable& sessions;
    ClientIds& client_ids;
    Admission& admission;
    SessionOnDemand& on_demand;
    SessionStart& session_start;
    SessionEnd& session_end;
    Lifecycle& lifecycle;
    ShardLink& link;
    const Log& log;
    RateGate rate_gate;
  };
  explicit SessionOpens(const Needs& needs) : needs_(needs) {}

  // Queues the CONNECT for admission. This front owns the client id under `epoch`.
  void begin(Connection& connection, std::unique_ptr<PendingConnect> connect, std::uint64_t epoch,
             Instant now);
  // Asks the shards to open the sessions of the clients that are admitted now.
  void admit_waiting(Instant now);
  // These two functions handle the shard's reply: it has opened the session, or refused to.
  void opened(ShardId shard, const records::Opened& opened, Instant now);
  void refused(records::ConnectionNumber connection, mqtt::ReasonCode reason,
               std::string_view explanation = {});

 private:
  void ask_shard(Connection& connection);
  // Handles an Opened whose connection is closed or is open already. `slot` is its session, if any.
  void opened_late(ShardId shard, const records::Opened& opened, SessionSlot* slot);

  Needs needs_;
};

}  // namespace godwit::front
