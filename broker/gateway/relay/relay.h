// The relay is the gateway of AMQP sockets. It parses no AMQP: it passes their bytes to the child,
// and gives the child MQTT connections with the address and certificate name of a socket.
//
//   client ◄─► socket ◄─► Peer ◄─► pair ◄─► child
//              front ◄─► Channel ◄──┘
//
// The relay does not trust the child (ADR 0047). Thread: each I/O thread has a relay, but all
// sockets move to one of them with their first bytes.
#pragma once

#include <chrono>
#include <functional>
#include <string_view>
#include <vector>

#include "base/telemetry/log.h"
#include "broker/gateway/gateways.h"

namespace godwit::relay {

// A new socket of the home thread whose address begins so is the node's end of a child's pair.
inline constexpr std::string_view kChildAddress = "child ";

struct Limits {
  // A socket has this long for its first byte, and then as long again for its login.
  static constexpr Duration kLogin = std::chrono::seconds(15);
  // After this time without a login, a peer gives its place to a newcomer that finds none.
  static constexpr Duration kStranger = std::chrono::seconds(1);
  // A closed channel or socket has this long to get its last bytes to the front.
  static constexpr Duration kFarewell = std::chrono::seconds(15);
  static constexpr Duration kStop = std::chrono::seconds(1);
  // The child's silence is counted in sweeps, so a pause of the node does not add to it.
  static constexpr Duration kSweep = gateway::Limits::kSweep;
  static constexpr Duration kSilence = std::chrono::seconds(5);
  static constexpr Duration kStart = std::chrono::seconds(30);
  // With this backlog in the pair, sockets pause and then take turns. Channels pause later, because
  // they carry the answers.
  static constexpr std::size_t kBacklogForSockets = std::size_t{1} << 20U;
  static constexpr std::size_t kBacklogForChannels = std::size_t{8} << 20U;
  static constexpr std::size_t kResumedPerTurn = 16;
  static constexpr std::size_t kLogBytes = 1'024;
};

struct RelaySettings {
  ThreadIndex home;
  std::size_t peers_max;
  std::size_t channels_max;  // This limit is per peer.
  // This bounds the MQTT bytes that wait for the front, and those that wait for the child.
  std::size_t held_bytes_max;
  std::vector<MetricName> child_metrics;  // Kind::kCount has an index into this list.
  Log log;
  // The home thread calls this with the address of a pair that it has closed or lost. The owner
  // then kills that child.
  std::function<void(std::string_view)> child_is_over;
};

[[nodiscard]] gateway::GatewaySettings::Make relay_with(RelaySettings settings);

}  // namespace godwit::relay
