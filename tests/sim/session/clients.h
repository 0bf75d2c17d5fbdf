// Clients that follow the standard, over any number of connections and crashes of the node. They
// keep their session state, resend unanswered packets, and remember what they received. Each also
// does the work of its connection's front.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/session/surroundings.h"

namespace godwit::shard_server {

// The payloads published to a topic with a single writer, in order; an empty one is a removal.
struct KeptTopic {
  std::vector<std::string> said;
  std::size_t acknowledged = 0;  // Number of payloads up to the newest acknowledged one.
};

// Every client has a thread index of its own, by which the answers find it.
class Client {
 public:
  Client(const Surroundings& around, ThreadIndex thread, std::string name, ShardId home)
      : around_(around), thread_(thread), name_(std::move(name)), home_(home) {}

  // --- actions ---------------------------------------------------------------------------------

  // Sends the request to open the session; the node's answer arrives later. A connection that is
  // still open is taken over.
  void connect(ShardServer& server, bool with_will);
  void subscribe(ShardServer& server);
  // Sends DISCONNECT if `orderly`; otherwise the connection is lost.
  void disconnect(ShardServer& server, bool orderly);
  // Reports that the node has crashed.
  void lose_connection();
  void hear(const Answer& answer, ShardServer& server);
  // Acknowledges one received PUBLISH or PUBREL; returns false if there is none.
  bool acknowledge(ShardServer& server);
  // Confirms the end of a connection that was taken over (P-9); returns false if there is none.
  bool confirm_end(ShardServer& server);

  // Publishes to every subscriber. QoS 1 goes to their shards by lanes, and is acknowledged when
  // all have taken it; QoS 2 goes through the client's session. The message expires at `deadline`.
  void publish(ShardServer& server, const std::string& payload, mqtt::Qos qos,
               std::optional<Instant> deadline = {});
  // Publishes the retained message of this client's topic; an empty payload removes it.
  void keep(ShardServer& server, const std::string& payload, mqtt::Qos qos);
  // Acts as if a subscription of this client had matched the retained message.
  void take_retained(ShardServer& server, const std::string& payload);

  // --- state -----------------------------------------------------------------------------------

  [[nodiscard]] ShardId home() const { return home_; }
  [[nodiscard]] bool connected() const { return owned_.has_value(); }
  [[nodiscard]] bool connecting() const { return connecting_; }
  [[nodiscard]] bool subscribed() const { return subscribed_; }
  [[nodiscard]] bool idle() const {
    return outgoing_.empty() && to_answer_.empty() && received_ids_.empty();
  }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] ThreadIndex thread() const { return thread_; }
  // Returns the received payloads in order, with duplicates; QoS 2 is deduplicated by packet id.
  [[nodiscard]] const std::vector<std::string>& received() const { return received_; }
  // Returns the client's acknowledged publishes that have no deadline.
  [[nodiscard]] const std::set<std::string>& acknowledged() const { return acknowledged_; }
  // Returns the payloads that this client must receive, whatever happens to other clients.
  [[nodiscard]] const std::set<std::string>& promised() const { return promised_; }
  void promise(const std::string& payload) { promised_.insert(payload); }
  [[nodiscard]] const std::map<std::string, KeptTopic>& kept() const { return kept_; }
  // Returns the wills of connections that were opened and then ended without DISCONNECT.
  [[nodiscard]] const std::set<std::string>& wills_due() const { return wills_due_; }
  // Returns the wills that may or may not come: the node died while the connection began or ended.
  [[nodiscard]] const std::set<std::string>& wills_unknown() const { return wills_unknown_; }
  [[nodiscard]] const std::string& complaint() const { return complaint_; }

 private:
  struct Message {
    std::string topic;
    std::string payload;
    mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
    std::optional<Instant> deadline;
    std::size_t kept_as = 0;  // Position in its retained topic, from 1; 0 means not retained.
  };
  struct Outgoing {
    Message message;
    bool received = false;  // PUBREC has come.
  };
  struct Waiting {
    Message message;
    std::size_t shards = 0;
  };
  struct ToAnswer {
    records::AckKind kind;
    mqtt::PacketId packet_id;
  };

  void request(ShardServer& server, records::Command command, std::optional<Token> token = {});
  void send(ShardServer& server, Message message);
  void send_qos1(ShardServer& server, Message message);
  void send_qos2(ShardServer& server, mqtt::PacketId packet_id, const Outgoing& outgoing);
  void note_acknowledged(const Message& message);
  [[nodiscard]] std::string record_of(const Message& message) const;

  void hear_opened(const shard::Opened& opened, ShardServer& server);
  void hear_event(const records::SessionEvent& event, ShardServer& server);
  void hear_session(const records::SessionEvent& event, ShardServer& server);
  void hear_done(Token token);
  void hear_message(const Delivered& delivered);
  // Routes a will to all its subscribers.
  void match(const WillToMatch& will, ShardServer& server) const;
  void end_connection();

  Surroundings around_;
  ThreadIndex thread_;
  std::string name_;
  ShardId home_;
  std::uint64_t connections_ = 0;  // Counted anew in each life of the node.
  std::uint64_t wills_ = 0;
  std::uint64_t tokens_ = 0;
  bool connecting_ = false;
  bool subscribed_ = false;
  std::optional<Token> subscribe_token_;
  std::optional<records::Owned> owned_;
  // The client's session state.
  std::map<std::uint16_t, Outgoing> outgoing_;  // QoS 2, by packet id.
  std::uint16_t last_packet_id_ = 0;
  std::set<mqtt::PacketId> received_ids_;  // QoS 2, PUBREL not come yet.
  // The state of the current connection.
  std::deque<ToAnswer> to_answer_;
  std::map<Token, std::shared_ptr<Waiting>> published_;  // QoS 1, not taken by all yet.
  std::map<Token, std::string> taken_retained_;          // Not answered yet.
  // Connections that are closed and not confirmed.
  std::deque<shard::Fence> to_confirm_;
  // The wills of the current connection and of a connection that is being opened.
  std::string will_;
  std::string next_will_;
  std::optional<Token> close_token_;  // An unanswered DISCONNECT; its will follows.
  std::string closing_will_;
  std::set<std::string> wills_due_;
  std::set<std::string> wills_unknown_;
  std::vector<std::string> received_;
  std::set<std::string> acknowledged_;
  std::set<std::string> promised_;
  std::map<std::string, KeptTopic> kept_;
  std::string complaint_;
};

// Returns the shard that stores the retained message of a topic.
[[nodiscard]] ShardId shard_of_topic(std::string_view topic);

}  // namespace godwit::shard_server
