// A client that follows the standard (broker/client), over any number of connections and broker
// processes. It reports its events to the ledger.
#pragma once

#include <limits>
#include <map>
#include <optional>
#include <string>

#include "broker/client/client.h"
#include "tests/sim/node/ledger.h"
#include "tests/sim/trace.h"
#include "tests/testkit/front_world.h"

namespace godwit::node_sim {

struct ClientPlan {
  std::string name;
  mqtt::ProtocolVersion version = mqtt::ProtocolVersion::k5_0;
  bool is_durable = false;
  mqtt::Qos subscribes_at = mqtt::Qos::kExactlyOnce;
  std::optional<mqtt::Qos> will;
  // Other clients may get the will before this client sees that its connection has ended: its node
  // may not know yet that the session has moved.
  bool will_may_be_early = false;
  // The limit on retained messages is so low that the broker may refuse some of this client's.
  bool may_lack_places = false;
  bool mixes_retain = false;  // See kMixedTopic.
  std::uint16_t receive_maximum = 256;
  // Bytes that the client's socket takes in one turn of the broker.
  std::size_t bytes_per_turn = std::numeric_limits<std::size_t>::max();
};

class SimClient final : private client::ClientEvents {
 public:
  SimClient(const ClientPlan& plan, Ledger& ledger, sim::Trace& trace);

  // --- actions ---------------------------------------------------------------------------------

  // Connects. The client forgets a connection that is still open; the broker does not.
  void connect(testkit::FrontWorld& node, std::size_t thread);
  // Publishes a payload that consists of the message's number and `filler` more bytes.
  void publish(Message message, std::size_t filler);
  void subscribe(const std::string& filter);
  // Becomes a member of the shared group, for as long as its session lives.
  void join();
  void unsubscribe(const std::string& filter);
  // `with_will` asks the broker to publish the will; a client that cannot ask that is cut off.
  void disconnect(bool with_will);
  // Breaks the connection without a DISCONNECT.
  void cut();
  // Reads received bytes and sends pending ones; returns false if there were none.
  bool exchange();

  // When the broker's process has ended, call end_clean_session() on all clients first, and then
  // process_ended(), which makes their wills due.
  void end_clean_session();
  void process_ended();
  // Reports the end of a node, which may be the node of an earlier connection.
  void node_ended(const testkit::FrontWorld& node);
  // Reports that all messages on their way inside the broker have arrived.
  void broker_is_quiet() { look_at_goodbye(); }
  // Reports a partition: the next CONNECT at one node may now overtake the DISCONNECT at another.
  void nodes_part();

  // --- state -----------------------------------------------------------------------------------

  [[nodiscard]] bool online() const { return client_.online(); }
  [[nodiscard]] bool connected() const { return client_.open(); }
  [[nodiscard]] bool idle() const { return client_.in_flight() == 0 && requests_.empty(); }
  [[nodiscard]] const ClientPlan& plan() const { return plan_; }
  [[nodiscard]] const std::string& complaint() const { return complaint_; }
  // Names a message that the session is still owed; empty means none. Requires a session.
  [[nodiscard]] std::string judge() const { return session_->judge(); }

 private:
  struct Request {
    std::string filter;
    std::map<std::string, MessageNumber> kept;  // Retained messages at the time of the request.
  };

  void connected(const client::Connected& connected) override;
  void refused(const client::Refusal& refusal) override;
  void message(const mqtt::Publish& message) override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;
  void discarded(mqtt::PacketId id) override;
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void disconnected(const client::Ending& ending) override;

  void read();
  bool write();
  // Inspects received bytes for PUBREC, an acknowledgement that the client library does not report.
  void look_at(ByteView bytes);
  void connection_ended();
  // Checks that the former connection gets nothing once the client is admitted elsewhere (P-7,
  // P-9).
  void listen_to_former();
  // MQTT-3.1.2-10: after DISCONNECT the will must never be published. This is checked once the
  // broker has closed the connection and either is idle or has answered the next connection.
  void look_at_goodbye();
  void complain(const std::string& what);

  ClientPlan plan_;
  Ledger& ledger_;
  sim::Trace& trace_;
  client::Client client_;
  testkit::FrontWorld* node_ = nullptr;
  testkit::TestClient* socket_ = nullptr;  // Null if there is no current connection.
  // The previous connection, if it was abandoned while open; null if it has ended.
  testkit::FrontWorld* former_node_ = nullptr;
  testkit::TestClient* former_ = nullptr;
  Bytes unread_;
  // A CONNACK has arrived, so a persistent session must exist from now on.
  bool had_session_ = false;
  Session* session_ = nullptr;
  std::map<mqtt::PacketId, MessageNumber> in_flight_;
  std::map<mqtt::PacketId, Request> requests_;
  std::optional<mqtt::PacketId> joins_;  // The SUBSCRIBE to the group.
  bool is_in_ = false;                   // CONNACK has come on this connection.
  // The will of the current or opening connection; 0 means none.
  MessageNumber will_ = 0;
  // The connection that has sent DISCONNECT and that the broker has not closed yet.
  const testkit::FrontWorld* leaving_from_ = nullptr;
  int connects_since_goodbye_ = 0;
  bool may_overtake_ = false;
  testkit::TestClient* leaving_ = nullptr;
  MessageNumber leaving_will_ = 0;
  std::string complaint_;
};

}  // namespace godwit::node_sim
