// Clients as the standard wants them, over any number of connections and crashes of the node: they
// keep their session state, repeat what was not answered, and remember what they got. Each also
// does what the front of its connection would do.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/session_sim/surroundings.h"

namespace godwit::shard_server {

// What was said under a topic that only one client writes to, in order; empty: it was removed.
struct KeptTopic {
  std::vector<std::string> said;
  std::size_t acknowledged = 0;  // So many of them, the newest included.
};

// By the order of threads: every client has a thread of its own, so that answers find it.
class Client {
 public:
  Client(const Surroundings& around, ThreadIndex thread, std::string name, ShardId home)
      : around_(around), thread_(thread), name_(std::move(name)), home_(home) {}

  // --- what it does ----------------------------------------------------------------------------

  // What it says goes to the node; what the node says comes here.
  // A connection that is still there is taken over.
  void connect(ShardServer& server, bool with_will);
  void subscribe(ShardServer& server);
  // DISCONNECT, or (not `orderly`) the connection is lost.
  void disconnect(ShardServer& server, bool orderly);
  // The node has crashed.
  void lose_connection();
  void hear(const Answer& answer, ShardServer& server);
  // Answers one of the PUBLISH or PUBREL that it has got; false: there is none.
  bool acknowledge(ShardServer& server);
  // Its thread has closed a connection that was taken over (P-9); false: there is none.
  bool confirm_end(ShardServer& server);

  // For every subscriber. QoS 1 goes to their shards by lanes, and is acknowledged when all have
  // taken it; QoS 2 goes by its own session. Nobody needs it after `deadline`.
  void publish(ShardServer& server, const std::string& payload, mqtt::Qos qos,
               std::optional<Instant> deadline = {});
  // The same, and it is the retained message of this client's topic; empty: removes that.
  void keep(ShardServer& server, const std::string& payload, mqtt::Qos qos);
  // As if a subscription of its own had matched this retained message.
  void take_retained(ShardServer& server, const std::string& payload);

  // --- what is known of it ---------------------------------------------------------------------

  [[nodiscard]] ShardId home() const { return home_; }
  [[nodiscard]] bool connected() const { return owned_.has_value(); }
  [[nodiscard]] bool connecting() const { return connecting_; }
  [[nodiscard]] bool subscribed() const { return subscribed_; }
  [[nodiscard]] bool idle() const {
    return outgoing_.empty() && to_answer_.empty() && received_ids_.empty();
  }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] ThreadIndex thread() const { return thread_; }
  // In order, each as often as it came; QoS 2 after the client's own packet-id rule.
  [[nodiscard]] const std::vector<std::string>& received() const { return received_; }
  // Of what it has published, without a deadline.
  [[nodiscard]] const std::set<std::string>& acknowledged() const { return acknowledged_; }
  // What has to come to it, whatever happens to others.
  [[nodiscard]] const std::set<std::string>& promised() const { return promised_; }
  void promise(const std::string& payload) { promised_.insert(payload); }
  [[nodiscard]] const std::map<std::string, KeptTopic>& kept() const { return kept_; }
  // Of connections that were opened and ended otherwise than by DISCONNECT.
  [[nodiscard]] const std::set<std::string>& wills_due() const { return wills_due_; }
  // Nobody can say: the node died while the connection began or ended.
  [[nodiscard]] const std::set<std::string>& wills_unknown() const { return wills_unknown_; }
  [[nodiscard]] const std::string& complaint() const { return complaint_; }

 private:
  struct Message {
    std::string topic;
    std::string payload;
    mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
    std::optional<Instant> deadline;
    std::size_t kept_as = 0;  // Its place under its topic, from 1; 0: it is not to be kept.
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
  // As a router: a will goes to all who subscribe.
  void match(const WillToMatch& will, ShardServer& server) const;
  void end_connection();

  Surroundings around_;
  ThreadIndex thread_;
  std::string name_;
  ShardId home_;
  std::uint64_t connections_ = 0;  // Of this life of the node: the next one counts anew.
  std::uint64_t wills_ = 0;
  std::uint64_t tokens_ = 0;
  bool connecting_ = false;
  bool subscribed_ = false;
  std::optional<Token> subscribe_token_;
  std::optional<records::Owned> owned_;
  // Its session state.
  std::map<std::uint16_t, Outgoing> outgoing_;  // QoS 2, by packet id.
  std::uint16_t last_packet_id_ = 0;
  std::set<mqtt::PacketId> received_ids_;  // QoS 2, PUBREL not come yet.
  // On this connection.
  std::deque<ToAnswer> to_answer_;
  std::map<Token, std::shared_ptr<Waiting>> published_;  // QoS 1, not taken by all yet.
  std::map<Token, std::string> taken_retained_;          // Not answered yet.
  // Connections that are closed and not confirmed.
  std::deque<shard::Fence> to_confirm_;
  // The will of the connection that is there, and of one that is being opened.
  std::string will_;
  std::string next_will_;
  std::optional<Token> close_token_;  // A DISCONNECT that is not answered, with this will.
  std::string closing_will_;
  std::set<std::string> wills_due_;
  std::set<std::string> wills_unknown_;
  std::vector<std::string> received_;
  std::set<std::string> acknowledged_;
  std::set<std::string> promised_;
  std::map<std::string, KeptTopic> kept_;
  std::string complaint_;
};

// The shard that keeps the retained message of a topic.
[[nodiscard]] ShardId shard_of_topic(std::string_view topic);

}  // namespace godwit::shard_server
