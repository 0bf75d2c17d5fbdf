// The reference broker models a broker with all its clients on one thread, as plainly as the
// standard allows. It shares only enumerations with the real broker. It has no index, no bytes and
// no sharing: each subscription is matched against the topic, and each receiver gets a copy.
//
// It predicts every packet that every connection receives, in order. Where the standard leaves a
// choice, it makes the same choice as Godwit (docs/conformance.md names them).
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "base/time.h"
#include "tests/model/actions.h"
#include "tests/model/heard.h"
#include "tests/model/rules.h"

namespace godwit::model {

// The kind of broker to predict: one thread with shards and a store, or three nodes between which
// clients move.
enum class Under : std::uint8_t { kNodeWithStore, kThreeNodes };

struct ReferenceLimits {
  Under under = Under::kNodeWithStore;
  std::uint16_t receive_maximum = 64;
  std::uint16_t send_window_max = 1'000;
  std::uint32_t queue_messages_max = 10'000;
  std::uint32_t retained_messages_max = 1'000;
  // The reference does not know a message's size in the broker and cannot predict this limit. If
  // the limit is set, no message is retained before rush().
  std::optional<std::size_t> retained_bytes_max;
  // With several nodes, a deadline or a packet may be late by this time.
  Duration lateness{};
  bool has_highest_level = false;  // Otherwise the nodes have the first feature level.

  [[nodiscard]] bool has_nodes() const { return under == Under::kThreeNodes; }
};

class Reference {
 public:
  static constexpr std::size_t kNoConnection = SIZE_MAX;

  Reference(const ReferenceLimits& limits, std::size_t client_count, Instant start)
      : limits_(limits), now_(start), sessions_(client_count) {}

  // Connections are numbered from 0 as they are made.
  void connect(const ConnectAction& connect);
  // Breaks the client's connection without a DISCONNECT.
  void lose(std::size_t client);
  // Handles a DISCONNECT, whose property is `session_expiry_seconds`.
  void leave(std::size_t client, bool keep_will,
             std::optional<std::uint32_t> session_expiry_seconds);
  // Handles a protocol violation, for which the broker ends the connection.
  void expel(std::size_t client, mqtt::ReasonCode reason);
  void publish(std::size_t client, const PublishAction& publish);
  // Handles PUBACK, PUBREC, PUBREL or PUBCOMP; `refused` means a PUBREC with an error.
  void acknowledge(std::size_t client, mqtt::PacketType type, std::uint16_t id, bool refused);
  void subscribe(std::size_t client, const SubscribeAction& subscribe);
  void unsubscribe(std::size_t client, FilterIndex filter, std::uint16_t id);
  void ping(std::size_t client);
  void set_rules(Rules rules) { rules_ = std::move(rules); }
  // The client's packets between these calls arrive at once. Retained messages are read afterwards.
  void begin_talk(std::size_t client) { sessions_[client].talks = true; }
  void end_talk(std::size_t client);
  // Returns false if two deadlines coincide, since their order is not guaranteed.
  [[nodiscard]] bool advance_to(Instant now);
  // Returns the time at which recent and imminent deadlines have surely been handled.
  [[nodiscard]] Instant clear_at() const;

  // Takes the packets that a connection must have received since the last call.
  [[nodiscard]] std::vector<Heard> take_heard(std::size_t connection);
  [[nodiscard]] bool is_closed(std::size_t connection) const { return closed_[connection]; }
  // Returns whether this QoS 0 message may be missed: with several nodes, if it is in flight when
  // the connection ends; with a session in a shard, if it is the previous connection's will.
  [[nodiscard]] bool may_miss(std::size_t connection, const Heard& heard) const;
  [[nodiscard]] std::size_t connection_count() const { return closed_.size(); }
  // Records the packet id under which a message was first sent; returns false if it is not allowed.
  [[nodiscard]] bool name_first_sending(std::size_t connection, std::uint16_t id);
  // Returns whether a message is in flight under this id.
  [[nodiscard]] bool is_in_flight(std::size_t connection, std::uint16_t id) const;

  // The trace uses this state to choose useful actions.
  struct InFlight {
    std::uint16_t id = 0;
    mqtt::Qos qos{};
    bool released = false;  // PUBREC has come; only PUBCOMP is missing.
  };
  [[nodiscard]] bool online(std::size_t client) const {
    return sessions_[client].connection != kNoConnection;
  }
  [[nodiscard]] std::size_t connection_of(std::size_t client) const {
    return sessions_[client].connection;
  }
  [[nodiscard]] bool is_v5(std::size_t client) const { return sessions_[client].v5; }
  [[nodiscard]] bool is_kept(std::size_t client) const { return sessions_[client].expiry != 0; }
  // Returns the messages that the client has received and not fully acknowledged.
  [[nodiscard]] std::vector<InFlight> in_flight(std::size_t client) const;
  [[nodiscard]] const std::set<std::uint16_t>& received_qos2(std::size_t client) const {
    return sessions_[client].received_qos2;
  }
  // Returns whether this QoS 2 publish exceeds the client's quota (MQTT-3.3.4-7). The front
  // counts only the ids that this connection has used.
  [[nodiscard]] bool is_too_many(std::size_t client, std::uint16_t qos2_id) const;
  // A publish is refused by the rules, or at the retained limit if the client can be told.
  [[nodiscard]] mqtt::ReasonCode refusal_of(std::size_t client, const PublishAction& publish);
  [[nodiscard]] bool may_publish(std::size_t client, TopicIndex topic) const {
    return !rules_.publish.contains({client, topic});
  }
  // Returns whether the rules hide the topic from some client.
  [[nodiscard]] bool is_hidden(TopicIndex topic) const {
    return std::ranges::any_of(sessions_, [&](const Session& one) { return !may_see(one, topic); });
  }
  // Retains an acknowledged message, regardless of the limits.
  void keep(const PublishAction& publish);
  // Returns whether some session has not read all retained messages of a subscription.
  [[nodiscard]] bool has_readers() const {
    return std::ranges::any_of(sessions_, [](const Session& one) { return !one.reads.empty(); });
  }
  // Returns whether a topic that matches the filter has a retained message, possibly expired.
  [[nodiscard]] bool has_retained(FilterIndex filter) const;
  // Counts the copies at QoS 1 and 2 that a session has taken, and that no client has acknowledged
  // or will get: a full queue, their expiry or the end of the session has dropped them.
  [[nodiscard]] std::int64_t lost() const { return lost_; }
  [[nodiscard]] Instant now() const { return now_; }

 private:
  struct Message {
    TopicIndex topic = 0;
    std::uint32_t number = 0;
    mqtt::Qos qos{};
    bool retain = false;
    std::optional<std::uint32_t> expiry_seconds;
    Instant received{};
    std::uint32_t identifiers = 0;

    [[nodiscard]] Instant expires() const {
      return expiry_seconds ? received + std::chrono::seconds(*expiry_seconds) : kNever;
    }
  };
  struct Sent {
    Message message;
    std::uint16_t id = 0;     // 0: not heard yet.
    std::uint64_t order = 0;  // Order of its last protocol step.
    bool released = false;
    bool repeat_due = false;  // To be resent on this connection.
    bool uses_quota = false;
  };
  // Retained messages that a subscription still has to get.
  struct Read {
    FilterIndex filter = 0;
    mqtt::Qos qos{};
    std::uint32_t identifiers = 0;
    TopicIndex next = 0;  // Topics before it have been read.
    std::set<TopicIndex> seen_live;
    // As `seen_live`, for QoS 1 and 2; the session's shard remembers these across connections.
    std::set<TopicIndex> seen_in_shard;
  };
  struct Will {
    Message message;
    std::uint32_t delay_seconds = 0;
  };
  struct Session {
    bool exists = false;
    // The session lives in a shard, from its first connection to its end. Any other session
    // lives in its front and ends with its connection.
    bool in_shard = false;
    mqtt::ProtocolVersion version = mqtt::ProtocolVersion::k5_0;
    bool v5 = true;
    std::size_t connection = kNoConnection;
    std::uint32_t expiry = 0;
    Instant expires = kNever;
    Instant will_due = kNever;
    Instant keep_alive_due = kNever;
    std::optional<Duration> keep_alive;
    std::optional<Will> will;
    std::map<FilterIndex, SubscribeAction> subscriptions;
    std::vector<Sent> window;
    std::deque<Message> queue;
    std::deque<Read> reads;
    bool takes_retained = false;  // A slice of retained messages is in its queue.
    bool talks = false;
    std::set<std::uint16_t> received_qos2;
    std::set<std::uint16_t> qos2_left;  // Ids left from the previous connection.
    std::uint16_t limit = 0;
    std::uint64_t next_order = 0;
  };

  [[nodiscard]] std::size_t number_of(const Session& session) const {
    return static_cast<std::size_t>(&session - sessions_.data());
  }
  [[nodiscard]] bool may_see(const Session& session, TopicIndex topic) const {
    return !rules_.subscribe.contains({number_of(session), topic});
  }
  void refuse(Session& session, const PublishAction& publish, mqtt::ReasonCode reason);
  void say(const Session& session, const Heard& heard);
  // Notes that a packet has come from the session's client.
  void speaks(Session& session) const;
  [[nodiscard]] std::uint32_t take_over(Session& session, bool goes_on);
  void begin(Session& session, const ConnectAction& connect);
  void resume(Session& session);
  void close(Session& session);
  void go_offline(Session& session);
  void end_session(Session& session);
  void publish_will(Session& session);
  void spread(const Will& will, const Session& session);
  void spread(const Message& message, const Session* publisher);
  [[nodiscard]] bool can_retain(TopicIndex topic);
  void deliver(Session& session, const Message& message);
  void send(Session& session, const Message& message);
  [[nodiscard]] static Sent* next_to_repeat(Session& session);
  void pump(Session& session);
  [[nodiscard]] static std::uint8_t refusal_code(const Session& session,
                                                 const SubscribeAction& subscribe);
  void read_retained(Session& session);
  static void read_again(Session& session);
  // Continues the read and returns whether it has finished.
  [[nodiscard]] bool go_on(Session& session, Read& read);
  [[nodiscard]] Session* next_due(Instant until, bool& together);
  void come_due(Session& session);
  [[nodiscard]] static Instant due(const Session& session);
  [[nodiscard]] static std::size_t quota_used(const Session& session);
  [[nodiscard]] static bool has_room(const Session& session);
  [[nodiscard]] static bool sends_at_once(const Session& session);
  // Also marks the trace as unclear if the expiry is too close to now to decide.
  [[nodiscard]] bool has_expired(const Message& message);
  [[nodiscard]] Heard as_heard(const Session& session, const Message& message) const;

  ReferenceLimits limits_;
  Rules rules_;
  Instant now_;
  Instant last_due_{};
  std::int64_t lost_ = 0;
  bool is_unclear_ = false;
  std::vector<Session> sessions_;  // By client.
  std::map<TopicIndex, Message> retained_;
  std::vector<std::vector<Heard>> heard_;  // By connection.
  std::vector<std::size_t> client_of_;     // By connection.
  std::vector<bool> closed_;               // By connection.
  // By connection: the number of the will of the connection that it took over.
  std::map<std::size_t, std::uint32_t> former_wills_;
};

}  // namespace godwit::model
