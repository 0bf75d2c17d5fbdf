// The ledger is the simulator's judge. It records what was published, acknowledged and received.
//
// A message is identified by the number in its payload, which rises with time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/access/rules/policy.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::node_sim {

using MessageNumber = std::size_t;

struct Message {
  std::string topic;
  std::string publisher;
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  bool is_will = false;
  bool removes = false;         // Clears a retained message; has no payload and so no number.
  bool repeated = false;        // Its publisher has sent it more than once.
  bool must_not_come = false;   // A will whose client has sent DISCONNECT.
  bool may_be_gone = false;     // It was not acknowledged when a process ended.
  bool is_ordered = false;      // It has RETAIN, and is for kMixedTopic.
  bool may_be_refused = false;  // The broker may answer an attempt with 0x97.
};

// Messages under these topics are retained. Each has one client who writes to it.
inline constexpr std::string_view kKeptTopics = "kept/";

// All clients write to this topic. In a cluster at feature level 3, some messages have RETAIN.
inline constexpr std::string_view kMixedTopic = "t/0";

// Messages under these topics are for one member of a shared group.
inline constexpr std::string_view kSharedTopics = "share/";
inline constexpr std::string_view kSharedFilter = "$share/g/share/#";

// Returns rules that hide the group's messages from this client: only some if `has_others`.
[[nodiscard]] std::shared_ptr<const access::Policy> rules_against(std::string_view client_id,
                                                                  bool has_others);

// The shared group. A client that has subscribed to it stays a member.
class Group {
 public:
  // Records that a persistent session got its SUBACK after message `since`: no later one is lost.
  void is_kept(MessageNumber since) { kept_since_ = std::min(kept_since_, since); }
  // A clean session may lose a QoS 2 message when it ends (MQTT-4.8.2-5).
  void has_clean_member() { has_clean_member_ = true; }
  // A client that loses its access may lose such a message too. Without access it cannot subscribe.
  void has_rules() { has_clean_member_ = has_rules_ = true; }
  [[nodiscard]] bool may_refuse() const { return has_rules_; }
  void promise(MessageNumber number, mqtt::Qos published);
  // Records that a member has received the message in a packet of this QoS.
  void hear(MessageNumber number, mqtt::Qos qos);
  // Returns the violation, or an empty text. Call it when all messages have arrived.
  [[nodiscard]] std::string judge() const;

 private:
  MessageNumber kept_since_ = SIZE_MAX;
  bool has_clean_member_ = false;
  bool has_rules_ = false;
  std::map<MessageNumber, mqtt::Qos> owed_;
  std::set<MessageNumber> heard_;
  std::map<MessageNumber, int> times_exactly_once_;  // Deliveries at QoS 2.
};

// The messages published to one retained topic; 0 means none.
struct Kept {
  MessageNumber acknowledged = 0;  // The newest acknowledged message.
  MessageNumber removed = 0;       // The newest removal, acknowledged or not.
};

class Ledger;

// One session, from its beginning to its end: what it subscribes to, what it is owed, and what it
// has received. A clean session ends with its connection.
class Session {
 public:
  // `qos` is the QoS of all its subscriptions.
  Session(const Ledger& ledger, std::string name, mqtt::Qos qos)
      : ledger_(&ledger), name_(std::move(name)), qos_(qos) {}

  // Records that a SUBSCRIBE was sent: matching messages may arrive from now on.
  void asks(const std::string& filter);
  // Records a SUBACK. `kept` has the newest retained messages at the time of the SUBSCRIBE.
  void subscribed(const std::string& filter, const std::map<std::string, MessageNumber>& kept);
  // Records that an UNSUBSCRIBE was sent: matching messages are no longer guaranteed.
  void unsubscribes(const std::string& filter);

  // Records that MQTT guarantees the delivery if this session subscribes to the message. `said` is
  // when it was published; a later subscription need not get it.
  void promise(MessageNumber number, MessageNumber said);
  // Like promise(), but at any QoS, because the client is connected and no fault is active.
  void expect(MessageNumber number);
  void hear(const mqtt::Publish& publish);
  // Returns the live messages with `is_ordered` in the order of their first arrival.
  [[nodiscard]] const std::vector<MessageNumber>& ordered() const { return ordered_; }

  // Empty: all is well so far.
  [[nodiscard]] const std::string& complaint() const { return complaint_; }
  // Returns the violation, or an empty text. Call it when all messages have arrived.
  [[nodiscard]] std::string judge() const;

 private:
  [[nodiscard]] bool may_get(const std::string& topic) const;
  // Returns whether the session is certainly subscribed, at least since message `since`.
  [[nodiscard]] bool subscribes(const std::string& topic, MessageNumber since) const;
  void hear_retained(const Message& message, MessageNumber number, bool dup);
  void hear_live(const Message& message, MessageNumber number, bool dup);
  void complain(const std::string& what);

  const Ledger* ledger_;
  std::string name_;
  mqtt::Qos qos_;
  std::set<std::string> asked_;
  std::map<std::string, MessageNumber> subscriptions_;  // Since which message.
  std::set<MessageNumber> owed_;
  std::map<std::string, MessageNumber> owed_kept_;  // By topic: this or a newer one is owed.
  std::map<MessageNumber, int> times_;
  std::vector<MessageNumber> ordered_;
  std::map<std::string, MessageNumber> newest_;  // By publisher, QoS and topic.
  std::map<std::string, MessageNumber> values_;  // By topic: the newest that came.
  std::map<std::string, MessageNumber> floors_;  // By topic: nothing older may come as retained.
  std::string complaint_;
};

class Ledger {
 public:
  // Records a message before it is sent.
  MessageNumber say(Message message);
  // Records a PUBREC: the message must reach all its subscribers.
  void taken(MessageNumber number);
  // Records a PUBACK or PUBCOMP: the message must reach all subscribers, and counts as retained.
  void acknowledged(MessageNumber number);
  // Records the end of a process: an unacknowledged message may be delivered but not retained.
  void process_ended();
  // Records a long partition: an unacknowledged message may be delivered first and retained later.
  void nodes_part() { have_parted_ = true; }
  [[nodiscard]] bool may_be_retained_late(MessageNumber number) const {
    return have_parted_ && !taken_.contains(number);
  }
  // Demands delivery even at QoS 0, for a message sent with all clients connected and no fault.
  void expect(MessageNumber number);
  // Records that the connection of this will has ended without DISCONNECT. A client that subscribes
  // after message `said` may miss the will.
  void will_is_due(MessageNumber number, MessageNumber said);
  [[nodiscard]] Message& at(MessageNumber number) { return messages_[number - 1]; }
  [[nodiscard]] const Message* find(MessageNumber number) const;
  [[nodiscard]] MessageNumber last() const { return messages_.size(); }

  // Returns the retained messages that a new subscriber must get, by topic.
  [[nodiscard]] std::map<std::string, MessageNumber> kept(const std::string& filter) const;
  [[nodiscard]] const std::map<std::string, Kept>& all_kept() const { return kept_; }
  [[nodiscard]] MessageNumber removed(const std::string& topic) const;

  [[nodiscard]] Group& group() { return group_; }

  Session& begin_session(std::string name, mqtt::Qos qos);
  // Ends a session. Its received messages are judged; its outstanding ones are not.
  void end_session(Session& session);
  // Returns the violation of any session; empty means none so far.
  [[nodiscard]] std::string complaint() const;
  [[nodiscard]] std::string judge() const;
  [[nodiscard]] std::size_t acknowledged_count() const { return taken_.size(); }

 private:
  std::vector<Message> messages_;
  std::set<MessageNumber> taken_;
  bool have_parted_ = false;
  std::map<std::string, Kept> kept_;
  std::list<Session> sessions_;
  Group group_;
  std::string complaint_;  // The violation of a session that has ended.
};

// Returns a payload like "000017 xxx": the number, and `filler` more bytes.
[[nodiscard]] std::string payload_of(MessageNumber number, std::size_t filler);
[[nodiscard]] MessageNumber number_of(ByteView payload);

}  // namespace godwit::node_sim
