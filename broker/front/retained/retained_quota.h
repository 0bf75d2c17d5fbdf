// Decides whether a message with RETAIN has a place within the limits on retained messages. The
// decision comes before the message is accepted anywhere (P-6), and an accepted message stays.
//
//   PUBLISH, RETAIN ──► far from the limits, or it replaces a message ──────────► proceeds
//          └──► in line ──► earlier ones are stored ──► catch up ──► ask home ──► proceeds
//                                                                        └──────► no place
//
// The home of a topic knows which messages are stored, but not which ones other fronts have in
// flight. So near a limit each front accepts one publish at a time. In a cluster the front catches
// up before each decision: it waits until this node knows the messages stored on any node
// (broker/shard_server/peers/reads.h). While many places are left, a front gives out a fraction of
// them before it catches up again. Fronts that accept at the same moment can exceed a home's limit,
// by at most one message for each other front. All nodes store these messages too.
//
// The quota of a tenant is one more such limit, for its clients alone.
//
// The front reads no more input from a client whose publish waits.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "base/telemetry/log.h"
#include "broker/front/delivery/mailroom.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/retained/retained_home.h"
#include "broker/front/shards/pending_retained.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/state/connection.h"
#include "broker/mqtt/frame.h"

namespace godwit::front {

class RetainedQuota {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    RetainedHome& retained;
    PendingRetained& pending_retained;
    ShardLink& link;
    Mailroom& mailroom;
    Wire& wire;
    const Log& log;
  };
  explicit RetainedQuota(const Needs& needs) : needs_(needs) {}

  // Returns true if the packet must wait for a ResumeInput.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame, Instant now) {
    return frame.type == mqtt::PacketType::kPublish && has_retain_flag(frame) &&
           holds_retained(connection, frame, now);
  }
  // Returns whether the connection's publish may be retained. Called when the publish proceeds,
  // whether it was held or not.
  [[nodiscard]] bool take(const Connection& connection) {
    return clients_.empty() || take(connection.id);
  }
  // Forgets a connection that has ended.
  void forget(const Connection& connection) {
    if (!clients_.empty()) {
      static_cast<void>(take(connection.id));
    }
  }

  // `answer` handles a query at the home of a topic; `hear` handles the reply at the asking front.
  void answer(const PlaceQuery& query, Instant now);
  void hear(const PlaceAnswer& answer, Instant now);
  // Called when this node knows all retained messages that were stored anywhere before it asked.
  void caught_up();

  // Lets the next waiting publish proceed, if it is due.
  void advance(Instant now) {
    if (phase_ == Phase::kLetsGo || !line_.empty()) [[unlikely]] {
      advance_line(now);
    }
  }
  [[nodiscard]] Instant next_deadline() const;

 private:
  struct Client {
    enum class State : std::uint8_t { kAsksHome, kInLine, kHasPlace, kHasNone };
    PlaceQuery query;
    bool is_told = false;  // The client learns the result: its publish has QoS 1 or 2.
    State state = State::kAsksHome;
  };
  // The line of waiting publishes goes through these phases.
  enum class Phase : std::uint8_t {
    kIdle,
    kLooks,     // Waits until this node knows the stored messages.
    kAsksHome,  // Waits for the home's reply about the first client in line.
    kLetsGo,    // The first client may proceed, and has not done so yet.
  };

  [[nodiscard]] bool holds_retained(Connection& connection, const mqtt::Frame& frame, Instant now);
  // Returns the publish's request for a place, or nothing if it needs no place or may have one
  // already.
  [[nodiscard]] std::optional<Client> client_of(const Connection& connection,
                                                const mqtt::Frame& frame, Instant now) const;
  void ask_home(PlaceQuery& query, Instant now);
  bool take(const ConnectionId& id);
  void advance_line(Instant now);
  void look();
  void leave_line();
  // Applies the reply of the topic's home to the first client in line.
  void conclude(Place place, Instant now);
  void tell(const ConnectionId& id, Client& client, bool has_place);

  Needs needs_;
  std::map<ConnectionId, Client> clients_;
  std::deque<ConnectionId> line_;  // May contain connections that have ended.
  Phase phase_ = Phase::kIdle;
  ConnectionId first_;              // In kLetsGo, the client that may proceed.
  Instant lets_go_until_ = kNever;  // In kLetsGo, that client's deadline.
  std::size_t in_line_then_ = 0;    // Length of the line when this node last began to catch up.
  std::size_t in_time_ = 0;         // Number of those clients that are still in line.
  // The messages and bytes that these clients may add before this node catches up again.
  routing::RetainedLimits part_;
};

}  // namespace godwit::front
