// These are the questions that one node asks another for an operator, and their replies. They
// travel as JSON, so a later version may add fields and questions. A node asks itself in the same
// way.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "broker/admin/agent/host.h"
#include "broker/admin/json.h"
#include "broker/admin/metrics/history.h"
#include "broker/admin/metrics/thread_times.h"
#include "broker/session/facts.h"

namespace godwit::admin {

template <>
struct Fields<session::MessageFacts> {
  static constexpr std::string_view kName = "MessageFacts";
  template <class Self, class Visit>
  static void each(Self& self, const Visit& visit) {
    GODWIT_SCAN_16(GODWIT_FIELD(topic, qos, retain, payload_bytes, payload, encoding, truncated,
                                expires_in_seconds, ))
    if constexpr (std::is_const_v<Self>) {  // This is the spelling of the HTTP door.
      visit("payload_base64",
            self.encoding == "base64" ? std::optional(self.payload) : std::nullopt);
    }
  }
};
GODWIT_FIELDS(session::SubscriptionFacts, filter, qos, no_local, retain_as_published, identifier);
GODWIT_FIELDS(session::QueueFacts, messages, bytes, messages_max, bytes_max, in_flight,
              in_flight_max, sends_at_once, dropped);
GODWIT_FIELDS(session::SessionFacts, client_id, user, connected, node, shard,
              expiry_interval_seconds, absent_seconds, expires_in_seconds, subscriptions, queue,
              authenticator);
GODWIT_FIELDS(session::ConnectionFacts, client_id, user, node, address, protocol, connected_seconds,
              idle_seconds, keep_alive_seconds, session_expiry_seconds, subscriptions, unsent_bytes,
              unsent_bytes_max, maximum_packet_size, input_waits_for, authenticator, certificates);
GODWIT_FIELDS(session::ClosingFacts, node, address, by, reason, detail, milliseconds_ago);
GODWIT_FIELDS(session::WillFacts, message, delay_seconds);
GODWIT_FIELDS(session::QueuedFacts, state, packet_id, message);
GODWIT_FIELDS(ShardFacts, shard, leader, term, applied, voters, sessions, queued_messages,
              queued_bytes);
GODWIT_FIELDS(ReloadFacts, applied, changed, need_restart, problems, still_in_force);
GODWIT_FIELDS(LogLevelFacts, room, level);

// A question and its answer each travel in one of these, with `body` as JSON.
struct Envelope {
  std::string name;     // This names the type of a question, or the kind of a problem.
  std::string body;     // The answer to a question that has failed has its detail here.
  unsigned status = 0;  // It is not 0 if the question has failed.
};
GODWIT_FIELDS(Envelope, name, body, status);

struct Nothing {
  bool ok = true;
};
GODWIT_FIELDS(Nothing, ok);

// --- one client ----------------------------------------------------------------------------------

// Describes the login of a client that an authenticator has accepted.
struct LoginFacts {
  std::string authenticator;
  std::vector<std::string> roles = {};
  std::vector<std::string> attributes = {};            // Each is NAME=VALUE. No name contains `=`.
  std::optional<std::vector<std::string>> rules = {};  // A login need not bring a list.
  bool is_superuser = false;
  std::optional<std::string> ends = {};  // The time is in UTC, as RFC 3339 writes it.
};
GODWIT_FIELDS(LoginFacts, authenticator, roles, attributes, rules, is_superuser, ends);

// Says why the holder of a grant may use a topic, or may not.
struct RightsFacts {
  std::string authenticator;
  bool allowed = false;
  std::optional<std::string> rule = {};
  bool is_of_login = false;              // The rule came with the login, not from the operator.
  std::vector<std::string> claims = {};  // The rule rests on these claims, fields or columns.
};
GODWIT_FIELDS(RightsFacts, authenticator, allowed, rule, is_of_login, claims);

// This is what a front or a shard has of a session.
struct Holding {
  session::SessionFacts session;
  bool holds_state = false;
  std::optional<session::WillFacts> will;
  std::vector<session::SubscriptionFacts> subscriptions;
  std::optional<std::string> more_after;  // Further subscriptions follow this filter.
  std::vector<session::QueuedFacts> messages;
  // The rules of this node say whether the client may see the topic of the question.
  bool may_see = true;
  std::optional<std::string> rule;
  std::optional<RightsFacts> rights = {};
  std::string grant = {};  // This is the result of grant_to_text.
  std::optional<LoginFacts> login = {};
};
GODWIT_FIELDS(Holding, session, holds_state, will, subscriptions, more_after, messages, may_see,
              rule, rights, grant, login);

// These say why a node has dropped QoS 0 messages between nodes within kLinkDropsTime.
struct LinkDrops {
  bool node_full = false;  // It was their sender.
  bool overtaken = false;  // It was their receiver.
};
GODWIT_FIELDS(LinkDrops, node_full, overtaken);
inline constexpr std::chrono::seconds kLinkDropsTime{10};

struct LookReply {
  std::optional<session::ConnectionFacts> connection;
  std::optional<Holding> in_front;
  std::optional<session::ClosingFacts> closed;
  std::optional<session::ClosingFacts> refused;
  bool is_over_budget = false;
  LinkDrops link_drops;
};
GODWIT_FIELDS(LookReply, connection, in_front, closed, refused, is_over_budget, link_drops);

struct LookQuestion {
  using Reply = LookReply;
  std::string client_id;
  std::string topic;  // If it is not empty, only matching subscriptions are listed.
  std::string after;  // Only subscriptions behind this filter are listed.
  std::uint32_t subscriptions_max = 0;
  std::uint32_t messages_max = 0;
  std::uint32_t payload_bytes_max = 0;
};
GODWIT_FIELDS(LookQuestion, client_id, topic, after, subscriptions_max, messages_max,
              payload_bytes_max);

// The numbers are those of front::Steering.
struct SteerReply {
  std::uint8_t effect = 0;
};
GODWIT_FIELDS(SteerReply, effect);

struct SteerQuestion {
  using Reply = SteerReply;
  std::uint8_t act = 0;
  std::string client_id;
  std::uint64_t session = 0;
  std::string filter;
};
GODWIT_FIELDS(SteerQuestion, act, client_id, session, filter);

// --- lists ---------------------------------------------------------------------------------------

// A scan continues at this slot of this part (Visits::part).
struct Position {
  std::uint64_t process = 0;  // Slots mean nothing to another process. 0 means the start.
  std::uint32_t part = 0;
  std::uint32_t slot = 0;
  std::uint64_t copy = 0;  // They mean nothing to another copy of a shard either (ReplicaView).
};
GODWIT_FIELDS(Position, process, part, slot, copy);

// A session has to fit every text that is not empty.
struct Selection {
  std::string search;  // The client id contains this text.
  std::string user;
  std::string host;
  std::string tenant = {};
};
GODWIT_FIELDS(Selection, search, user, host, tenant);

struct ConnectionsReply {
  std::vector<session::ConnectionFacts> items;
  std::optional<Position> next;
};
GODWIT_FIELDS(ConnectionsReply, items, next);

struct ConnectionsQuestion {
  using Reply = ConnectionsReply;
  Selection selection;
  Position from;
  std::uint32_t limit = 0;
};
GODWIT_FIELDS(ConnectionsQuestion, selection, from, limit);

struct BacklogFacts {
  std::string client_id;
  bool connected = false;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  std::uint64_t unsent_bytes = 0;
  std::optional<std::uint64_t> dropped;
};
GODWIT_FIELDS(BacklogFacts, client_id, connected, messages, bytes, unsent_bytes, dropped);

struct BacklogsReply {
  std::vector<BacklogFacts> items;
};
GODWIT_FIELDS(BacklogsReply, items);

// Asks for the largest backlogs in the fronts.
struct BacklogsQuestion {
  using Reply = BacklogsReply;
  std::uint32_t limit = 0;
  bool of_connected = false;  // Only connected clients count, and their unsent bytes too.
  std::string tenant = {};
};
GODWIT_FIELDS(BacklogsQuestion, limit, of_connected, tenant);

// --- traces --------------------------------------------------------------------------------------

struct TraceStart {
  using Reply = Nothing;
  std::string id;
  std::string client_id;
  std::string filter;
  std::string host;
  std::uint32_t seconds = 0;
  std::uint32_t per_second = 0;
  // Only this node reports the drops in shards. In a spread cluster, each shard's leader does.
  std::string shards_at;
  // With this field the trace is a watch. Its `seconds` count from the last read.
  std::optional<std::uint32_t> payload_bytes = {};
};
GODWIT_FIELDS(TraceStart, id, client_id, filter, host, seconds, per_second, shards_at,
              payload_bytes);

struct TraceEventFacts {
  std::uint64_t time_ms = 0;  // It counts from 1970, by the clock of its node.
  std::string node;
  std::string client_id;
  std::string address;
  std::string kind;
  std::string text;
};
GODWIT_FIELDS(TraceEventFacts, time_ms, node, client_id, address, kind, text);

struct TraceRecord {
  TraceEventFacts event;
  std::optional<session::MessageFacts> message;  // Only a watch has it.
};
GODWIT_FIELDS(TraceRecord, event, message);

struct TraceReply {
  bool is_known = false;
  bool has_ended = false;  // No event follows these.
  std::vector<TraceRecord> records;
  std::uint64_t next = 0;
  std::uint64_t left_out = 0;
};
GODWIT_FIELDS(TraceReply, is_known, has_ended, records, next, left_out);

struct TraceCursor {
  std::string node;
  std::uint64_t next = 0;
};
GODWIT_FIELDS(TraceCursor, node, next);

struct TraceRead {
  using Reply = TraceReply;
  std::string id;
  std::vector<TraceCursor> from;
  bool ends_it = false;
};
GODWIT_FIELDS(TraceRead, id, from, ends_it);

// --- work that another node has begun ------------------------------------------------------------

struct ContinueReply {
  unsigned status = 0;  // Any other than 200 is a problem, whose detail is the body.
  std::string content_type;
  std::string body_base64;
};
GODWIT_FIELDS(ContinueReply, status, content_type, body_base64);

// This is a request whose token and role the asking node has checked.
struct ContinueQuestion {
  using Reply = ContinueReply;
  std::string method;
  std::string target;
  std::string body;
};
GODWIT_FIELDS(ContinueQuestion, method, target, body);

// An edge node passes a request to a storage node, which may ask all nodes for it.
struct RelayQuestion {
  using Reply = ContinueReply;
  ContinueQuestion request;
};
GODWIT_FIELDS(RelayQuestion, request);

// --- the node ------------------------------------------------------------------------------------

struct AlarmFacts {
  std::string name;
  std::string node;
  std::string detail;
};
GODWIT_FIELDS(AlarmFacts, name, node, detail);

// `counts` has a number for each bucket. The last bucket has no bound.
struct StageFacts {
  std::string stage;
  std::vector<std::uint64_t> counts;
};
GODWIT_FIELDS(StageFacts, stage, counts);

GODWIT_FIELDS(ThreadTimes, thread, cpu_microseconds, waiting_microseconds);

// The difference of two of these says how busy a node was between them.
struct LoadFacts {
  std::uint64_t uptime_microseconds = 0;
  std::uint64_t granted_millicores = 0;
  std::uint64_t throttled_microseconds = 0;
  std::uint64_t cpu_microseconds = 0;     // This also has the threads that are not listed.
  std::uint64_t synced_microseconds = 0;  // The commit thread has spent these in synced writes.
  std::vector<ThreadTimes> threads;
};
GODWIT_FIELDS(LoadFacts, uptime_microseconds, granted_millicores, throttled_microseconds,
              cpu_microseconds, synced_microseconds, threads);

struct DiskFacts {
  std::uint64_t free_bytes = 0;
  std::uint64_t reserve_bytes = 0;  // With less free space, publishes at QoS 1 and 2 are refused.
  std::uint64_t store_bytes = 0;
};
GODWIT_FIELDS(DiskFacts, free_bytes, reserve_bytes, store_bytes);

// The counters count since the start of the process. In a cluster, a session in a shard counts at
// the shard's leader.
struct NodeFacts {
  std::string node;
  std::string version;
  bool ready = false;
  std::uint64_t uptime_seconds = 0;
  std::uint64_t connections = 0;
  std::uint64_t sessions = 0;
  std::uint64_t subscriptions = 0;
  std::uint64_t queued_messages = 0;
  std::uint64_t retained_messages = 0;
  std::uint64_t received = 0;
  std::uint64_t sent = 0;
  std::uint64_t dropped = 0;
  std::uint64_t refused = 0;
  std::uint64_t shards_led = 0;
  std::uint64_t memory_bytes = 0;
  std::vector<AlarmFacts> alarms;
  std::vector<std::uint32_t> stage_bounds_microseconds;
  std::vector<StageFacts> stages;
  std::optional<LoadFacts> load;  // Version 0.2.0 does not send it.
  std::vector<std::string> connectors_known = {};
  std::vector<std::string> connectors_owned = {};
  // Version 0.2.0 sends neither of these fields, and a node without a store has no disk.
  std::optional<std::uint64_t> absent_sessions = {};
  std::optional<DiskFacts> disk = {};
};
GODWIT_FIELDS(NodeFacts, node, version, ready, uptime_seconds, connections, sessions, subscriptions,
              queued_messages, retained_messages, received, sent, dropped, refused, shards_led,
              memory_bytes, alarms, stage_bounds_microseconds, stages, load, connectors_known,
              connectors_owned, absent_sessions, disk);

struct StatusQuestion {
  using Reply = NodeFacts;
  bool ok = true;
};
GODWIT_FIELDS(StatusQuestion, ok);

GODWIT_FIELDS(HistorySample, nodes, received, sent, dropped, refused, cpu_microseconds,
              cpu_microseconds_max, stage_counts, connections, absent_sessions, subscriptions,
              queued_messages, retained_messages, memory_bytes, memory_bytes_max,
              disk_free_bytes_min);

struct HistoryQuestion {
  using Reply = std::vector<HistorySample>;
  bool ok = true;
};
GODWIT_FIELDS(HistoryQuestion, ok);

// Version 0.2.0 sends none of the fields.
struct RecordReply {
  bool knows_ranges = false;
  bool knows_certificates = false;
  bool ignores_user_names = false;
  bool lacks_user = false;
  bool serves_user = false;  // The user is connected. Version 0.3.0 does not say so.
};
GODWIT_FIELDS(RecordReply, knows_ranges, knows_certificates, ignores_user_names, lacks_user,
              serves_user);

// The reply comes when the node has applied this record.
struct RecordQuestion {
  using Reply = RecordReply;
  std::string key;    // From feature level 3 on, the empty key stands for all committed records.
  std::string value;  // It is empty for a record that is removed.
  std::string user = {};  // The reply says whether the node lacks or serves this user.
};
GODWIT_FIELDS(RecordQuestion, key, value, user);

struct FlappingFacts {
  std::string client_id;
  std::string user;
  std::uint64_t expires_in_seconds = 0;
  std::vector<std::string> nodes = {};
};
GODWIT_FIELDS(FlappingFacts, client_id, user, expires_in_seconds, nodes);

struct FlappingReply {
  std::vector<FlappingFacts> items;
  bool has_lifted = false;
};
GODWIT_FIELDS(FlappingReply, items, has_lifted);

// The node lists the bans for flapping that follow this client, or lifts those of its id.
struct FlappingQuestion {
  using Reply = FlappingReply;
  std::string client_id = {};
  std::string user = {};
  std::uint32_t limit = 0;
  bool lifts = false;
};
GODWIT_FIELDS(FlappingQuestion, client_id, user, limit, lifts);

GODWIT_FIELDS(LostShards, lost, excluded);

struct ExcludeQuestion {
  using Reply = LostShards;
  std::vector<std::uint16_t> shards;
};
GODWIT_FIELDS(ExcludeQuestion, shards);

struct ConfigurationReply {
  std::string toml;
};
GODWIT_FIELDS(ConfigurationReply, toml);

struct ConfigurationQuestion {
  using Reply = ConfigurationReply;
  bool ok = true;
};
GODWIT_FIELDS(ConfigurationQuestion, ok);

GODWIT_FIELDS(ListenerFacts, node, name, protocol, transport, addresses, tls, client_certificates,
              proxy_protocol, durability, connections, node_connections_max, rates);

struct ListenersQuestion {
  using Reply = std::vector<ListenerFacts>;
  bool ok = true;
};
GODWIT_FIELDS(ListenersQuestion, ok);

struct ReloadQuestion {
  using Reply = ReloadFacts;
  bool ok = true;
};
GODWIT_FIELDS(ReloadQuestion, ok);

struct LogLevelsReply {
  std::vector<LogLevelFacts> levels;
};
GODWIT_FIELDS(LogLevelsReply, levels);

struct LogLevelsQuestion {
  using Reply = LogLevelsReply;
  std::optional<LogLevelFacts> change;
};
GODWIT_FIELDS(LogLevelsQuestion, change);

}  // namespace godwit::admin
