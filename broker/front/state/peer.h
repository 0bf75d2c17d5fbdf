// Facts about a peer that do not come from its MQTT packets.
//
// Thread: the front's.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/mqtt/text/gateway_names.h"

namespace godwit::front {

enum class PeerKind : std::uint8_t {
  kClient,
  kGatewaySocket,  // A gateway reads and writes the socket.
  kLocalClient,    // A gateway's MQTT client in this process has no socket.
  kConnector,      // A connector of this node has the other end of the socket pair.
};

// The client ids of each gateway's local clients begin with one of these texts.
using mqtt::kAmqpClientPrefix;
using mqtt::kCoapClientPrefix;
using mqtt::kHttpClientPrefix;
// In the CONNACK for a local client, this User Property has the user that an authenticator has
// named.
inline constexpr std::string_view kProvenUserProperty = "godwit-user";

// Facts that are known when the connection is accepted.
struct PeerInfo {
  std::string address;   // "192.0.2.7:40312"; for logs.
  std::string listener;  // "tcp"; for logs.
  // P-16: this listener acknowledges a QoS 1 publish when the message is on its way to the disk.
  bool answered_early = false;
  // The connection begins with a handshake. The CONNECT timeout starts when the handshake is done
  // (Front::identified).
  bool shakes_hands = false;
  PeerKind kind = PeerKind::kClient;
  bool is_quiet = false;              // It serves passing requests, and causes no client events.
  std::uint16_t listener_number = 0;  // This is a position in config::listener_names.
};

// Facts from the layers between the socket and the packets: a load balancer or TLS.
struct PeerIdentity {
  std::string address;           // Address for logs; if empty, PeerInfo::address applies.
  std::string certificate_name;  // Name proven by a client certificate; empty means none.
  std::string certificate_chain =
      {};  // access/bans.h describes it. It is empty without a certificate.
};

}  // namespace godwit::front
