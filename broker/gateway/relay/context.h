// The context has what a relay shares with its peers and channels.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "broker/gateway/local/local_clients.h"
#include "broker/gateway/relay/frame.h"
#include "broker/gateway/relay/probe.h"

namespace godwit::relay {

struct Context {
  gateway::LocalClients& clients;
  Probe probe;
  front::GatewayPort& port = clients.port();
  std::optional<front::ConnectionIndex> pair = {};  // Without it there are no peers.
  std::set<PeerId> strangers = {};                  // These peers have not logged in yet.
  std::set<PeerId> watched = {};    // The relay asks these in each turn whether they have work.
  std::uint32_t rules_version = 0;  // The child knows of this one.

  // The child hears of new rules before it hears anything that follows them.
  void tell_of_rules() {
    if (pair && std::exchange(rules_version, port.rules_version()) != port.rules_version()) {
      port.write(*pair, as_text(head_of({Kind::kRules})));
    }
  }

  // The frames of a turn leave together at its end.
  void send(const Frame& frame) {
    tell_of_rules();
    if (pair) {
      port.write(*pair, as_text(head_of(frame)));
      port.write(*pair, as_text(frame.body));
    }
  }
  void send_data(PeerId peer, ChannelId channel, ByteView bytes) {
    while (!bytes.empty()) {
      const std::size_t size = std::min(bytes.size(), Frame::kBodyBytesMax);
      send({Kind::kData, peer, channel, 0, bytes.first(size)});
      bytes = bytes.subspan(size);
    }
  }
  [[nodiscard]] std::size_t backlog() const {
    return pair ? port.at(*pair).write_buffer.size() : 0;
  }
};

}  // namespace godwit::relay
