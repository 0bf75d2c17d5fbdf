// What clients have said, what was promised for it, and what has come: the judge of the simulator.
//
// A message is known by its number, which is in its payload, and rises with time.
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
  bool removes = false;        // What is retained: it has no payload, and nobody can tell it.
  bool repeated = false;       // Its publisher has sent it more than once.
  bool must_not_come = false;  // A will, and its client has said goodbye.
  bool may_be_gone = false;    // It was not acknowledged when a process ended.
};

// Messages under these topics are retained. Each has one client who writes to it.
inline constexpr std::string_view kKeptTopics = "kept/";

// Messages under these topics are for one member of a shared group.
inline constexpr std::string_view kSharedTopics = "share/";
inline constexpr std::string_view kSharedFilter = "$share/g/share/#";

// Rules by which this client may not see them, or only some of all that the group could get.
[[nodiscard]] std::shared_ptr<const access::Policy> rules_against(std::string_view client_id,
                                                                  bool has_others);

// The group: whoever has subscribed to it stays a member.
class Group {
 public:
  // SUBACK has come to a durable session, after that message was said: from now on nothing is lost.
  void is_kept(MessageNumber since) { kept_since_ = std::min(kept_since_, since); }
  // A clean session may take a message of QoS 2 along when it ends (MQTT-4.8.2-5).
  void has_clean_member() { has_clean_member_ = true; }
  // So may a client that loses the right to see it. Who has no right cannot subscribe.
  void has_rules() { has_clean_member_ = has_rules_ = true; }
  [[nodiscard]] bool may_refuse() const { return has_rules_; }
  void promise(MessageNumber number, mqtt::Qos published);
  // It has come to a member, in a packet of this QoS.
  void hear(MessageNumber number, mqtt::Qos qos);
  // Everything that will come has come. Empty: all is well.
  [[nodiscard]] std::string judge() const;

 private:
  MessageNumber kept_since_ = SIZE_MAX;
  bool has_clean_member_ = false;
  bool has_rules_ = false;
  std::map<MessageNumber, mqtt::Qos> owed_;
  std::set<MessageNumber> heard_;
  std::map<MessageNumber, int> times_exactly_once_;  // At QoS 2.
};

// What was said under one of them; 0: nothing.
struct Kept {
  MessageNumber acknowledged = 0;  // The newest.
  MessageNumber removed = 0;       // The newest that removes, acknowledged or not.
};

class Ledger;

// One session, from its beginning to its end: what it subscribes to, what it is owed, and what it
// has got. A clean one ends with its connection.
class Session {
 public:
  // `qos`: of all its subscriptions.
  Session(const Ledger& ledger, std::string name, mqtt::Qos qos)
      : ledger_(&ledger), name_(std::move(name)), qos_(qos) {}

  // SUBSCRIBE goes out: from now on something may come.
  void asks(const std::string& filter);
  // SUBACK has come. `kept`: the newest that was kept when it was asked.
  void subscribed(const std::string& filter, const std::map<std::string, MessageNumber>& kept);
  // UNSUBSCRIBE goes out: nothing more is sure.
  void unsubscribes(const std::string& filter);

  // It has to come, if this session subscribes to it: MQTT's promise. `said`: when that was, for
  // what subscribes later need not get it.
  void promise(MessageNumber number, MessageNumber said);
  // The same at any QoS: its client is there, and nothing disturbs it.
  void expect(MessageNumber number);
  void hear(const mqtt::Publish& publish);

  // Empty: all is well so far.
  [[nodiscard]] const std::string& complaint() const { return complaint_; }
  // Everything that will come has come. Empty: all is well.
  [[nodiscard]] std::string judge() const;

 private:
  [[nodiscard]] bool may_get(const std::string& topic) const;
  // For sure, and at least since that message.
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
  std::map<std::string, MessageNumber> owed_kept_;  // By topic: this, or one that is newer.
  std::map<MessageNumber, int> times_;
  std::map<std::string, MessageNumber> newest_;  // By publisher, QoS and topic.
  std::map<std::string, MessageNumber> values_;  // By topic: the newest that came.
  std::map<std::string, MessageNumber> floors_;  // By topic: nothing older may come as retained.
  std::string complaint_;
};

class Ledger {
 public:
  // Before it is sent.
  MessageNumber say(Message message);
  // PUBREC: it will come to everybody it is for.
  void taken(MessageNumber number);
  // PUBACK or PUBCOMP: the same, and it is what is retained.
  void acknowledged(MessageNumber number);
  // What is not acknowledged may have been seen, and be retained nowhere.
  void process_ended();
  // For long: what is not acknowledged may have been seen, and be retained later.
  void nodes_part() { have_parted_ = true; }
  [[nodiscard]] bool may_be_retained_late(MessageNumber number) const {
    return have_parted_ && !taken_.contains(number);
  }
  // It was said while everybody was there and all was quiet: at QoS 0 it comes too.
  void expect(MessageNumber number);
  // The connection of this will has ended, and not by DISCONNECT.
  // `said`: who subscribes after that message may have missed it.
  void will_is_due(MessageNumber number, MessageNumber said);
  [[nodiscard]] Message& at(MessageNumber number) { return messages_[number - 1]; }
  [[nodiscard]] const Message* find(MessageNumber number) const;
  [[nodiscard]] MessageNumber last() const { return messages_.size(); }

  // What has to come to whoever subscribes now, by topic.
  [[nodiscard]] std::map<std::string, MessageNumber> kept(const std::string& filter) const;
  [[nodiscard]] const std::map<std::string, Kept>& all_kept() const { return kept_; }
  [[nodiscard]] MessageNumber removed(const std::string& topic) const;

  [[nodiscard]] Group& group() { return group_; }

  Session& begin_session(std::string name, mqtt::Qos qos);
  // Nobody will know any more what would have come to it. What it has heard is judged.
  void end_session(Session& session);
  // Of all sessions; empty: all is well so far.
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
  std::string complaint_;  // Of one that has ended.
};

// "000017 xxx": the number, and some length.
[[nodiscard]] std::string payload_of(MessageNumber number, std::size_t filler);
[[nodiscard]] MessageNumber number_of(ByteView payload);

}  // namespace godwit::node_sim
