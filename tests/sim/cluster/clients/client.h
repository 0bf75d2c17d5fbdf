// A client that follows the standard (broker/client), over any number of connections and nodes. It
// writes what it sends and sees into the history.
#pragma once

#include <list>

#include "broker/client/client.h"
#include "tests/sim/cluster/judge/outcome.h"
#include "tests/sim/cluster/nodes/machine.h"
#include "tests/sim/trace.h"

namespace godwit::cluster_sim {

class SimClient final : private client::ClientEvents {
 public:
  // `line` introduces the client, with the verb `client`.
  SimClient(Line line, History& history, sim::Trace& trace, Outcome& outcome);

  // The client forgets a connection that is still open. The broker may not learn that.
  void connect(Machine& machine);
  // Takes a line `publish`, `subscribe` or `unsubscribe`. It waits while the client is not online.
  void order(const Line& line) { orders_.push_back({line, line.number("count", 1), history_.now}); }
  void leave();
  // Breaks the connection without a DISCONNECT.
  void drop();
  // Reads, carries out orders and writes.
  void exchange();
  void node_ends(const Machine& machine);

  [[nodiscard]] const Line& line() const { return line_; }
  [[nodiscard]] const std::string& name() const { return line_.word(0); }
  [[nodiscard]] bool connected() const { return client_.open(); }
  [[nodiscard]] bool online() const { return client_.online(); }
  [[nodiscard]] bool waits() const {
    return !online() || client_.in_flight() > 0 || !requests_.empty();
  }
  [[nodiscard]] bool is_served() const { return !waits() && orders_.empty(); }
  // These return the latest ones, or null.
  [[nodiscard]] const Connection* connection() const { return connection_; }
  [[nodiscard]] const Session* session() const { return session_; }
  // Returns when it last got a packet other than PINGRESP, or began to wait for one.
  [[nodiscard]] Instant active_at() const { return active_at_; }

  sim::Chance chance;
  Instant returns_at = kBegin;

 private:
  struct Order {
    Line line;
    std::size_t left = 0;
    Instant due;
  };
  // The broker has not closed this earlier connection yet.
  struct Former {
    Connection* connection = nullptr;
    testkit::TestClient* socket = nullptr;
    bool is_abandoned = false;  // The client has sent no DISCONNECT.
  };

  void connected(const client::Connected& connected) override;
  void refused(const client::Refusal& refusal) override;
  void message(const mqtt::Publish& publish) override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;
  void discarded(mqtt::PacketId id) override { in_flight_.erase(id); }
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void disconnected(const client::Ending& ending) override;

  // These return false if the order has to wait.
  bool publish(const Order& order);
  bool change(const Line& line);
  void read();
  void write();
  void watch(mqtt::Sender sender, ByteView packet);
  void listen_to_formers();
  void end_connection();
  bool skips_tick();
  void complain(const char* kind, const std::string& what) {
    outcome_.find(kind, name() + " " + what);
  }

  const Line line_;
  const mqtt::ProtocolVersion version_;
  const std::size_t laziness_ = line_.number("lazy");
  History& history_;
  sim::Trace& trace_;
  Outcome& outcome_;
  client::Client client_;
  testkit::TestClient* socket_ = nullptr;
  Bytes unread_;
  std::size_t last_pubrec_ = 0;  // The number of its message, on this connection.
  Connection* connection_ = nullptr;
  Session* session_ = nullptr;
  std::list<Former> formers_;
  std::list<Order> orders_;
  std::map<mqtt::PacketId, Message*> in_flight_;
  std::map<mqtt::PacketId, Change*> requests_;
  std::vector<Message*> at_most_once_;  // The messages at QoS 0 of this connection.
  Instant active_at_ = kBegin;
  Duration paused_{};  // Since a lazy client last acted.
};

}  // namespace godwit::cluster_sim
