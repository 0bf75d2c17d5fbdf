// A Peer is an MQTT client of a feature that judges itself. It connects again after each end, at
// any node. Its Crowd has what the peers of one feature share.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "tests/sim/chance.h"
#include "tests/sim/cluster/features/client_wire.h"
#include "tests/testkit/front_world.h"

namespace godwit::cluster_sim {

struct Crowd {
  struct Nodes {
    // Returns a node that listens, with its place, or null.
    std::function<std::pair<testkit::FrontWorld*, std::size_t>(sim::Chance&)> choose;
    std::function<bool(std::size_t place)> moves;
    std::function<void(const std::string&)> say;
  };

  const Nodes nodes;
  sim::Chance chance;
  Instant now = {};
};

class Peer : public client::ClientEvents {
 public:
  Peer(Crowd& crowd, client::ClientSettings settings)
      : crowd_(crowd), client_(std::move(settings)) {}

  // Call it in each tick.
  void attend();
  void process_ended(std::size_t place);

 protected:
  // It is called in each tick in which the client is online.
  virtual void act() {}
  // The connection has ended without a DISCONNECT of the client.
  virtual void lost() {}
  void connected(const client::Connected& /*connected*/) override {}
  void refused(const client::Refusal& /*refusal*/) override { is_over_ = true; }
  void disconnected(const client::Ending& ending) override;
  void message(const mqtt::Publish& /*message*/) override {}
  void published(mqtt::PacketId /*id*/, mqtt::ReasonCode /*reason*/) override {}
  void discarded(mqtt::PacketId /*id*/) override {}
  void subscribed(mqtt::PacketId /*id*/, ByteView /*reason_codes*/) override {}
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*reason_codes*/) override {}

  Crowd& crowd_;
  client::Client client_;
  std::size_t place_ = 0;
  bool is_over_ = false;  // The connection is cut at the end of this tick.

 private:
  void connect();
  void exchange();
  void lose();

  std::optional<ClientWire> wire_;
  Instant begun_;
};

}  // namespace godwit::cluster_sim
