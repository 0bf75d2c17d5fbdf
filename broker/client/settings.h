// Defines the contents of a client's CONNECT and the client's limits. They are plain values;
// `check` says whether they can be sent.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "broker/mqtt/types/limits.h"
#include "broker/mqtt/types/types.h"

namespace godwit::client {

// The server publishes the will when the connection ends without DISCONNECT.
struct WillSettings {
  std::string topic;
  std::string payload;
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  bool retain = false;
  std::uint32_t delay_seconds = 0;  // 5.0.
};

struct UserProperty {
  std::string name;
  std::string value;
};

struct ClientLimits {
  // Limits the incoming QoS 1 and 2 messages in flight. In 5.0 the limit is announced, and
  // exceeding it ends the connection (0x93).
  std::uint16_t receive_maximum = 256;
  // The server may exceed that limit, and the owner bounds its memory by not reading. An invalid
  // property of a message is left out, and neither it nor a PUBACK with an error code of another
  // packet ends the connection.
  bool tolerates_excess = false;
  // Limits the outgoing messages in flight, unless the server's limit is lower. At the limit
  // `publish` returns kWindowFull.
  std::uint16_t in_flight_max = 256;
  // Limits the bytes kept for resending in a persistent session. At the limit `publish` returns
  // kWindowFull, but an empty window always accepts one message.
  std::size_t in_flight_bytes_max = std::size_t{64} << 20U;
  // Limits the SUBSCRIBE and UNSUBSCRIBE packets without a reply. One more gets kTooManyRequests.
  std::size_t requests_max = 64;
  // `publish` returns kOutputFull while more bytes than this wait for the socket.
  std::size_t output_bytes_max = std::size_t{1} << 20U;
  // Limits the time from CONNECT to CONNACK. Opening the network connection is not included.
  Duration connack_timeout = std::chrono::seconds(30);
  // Limits the wait for PINGRESP, counted from the last byte that moved in either direction.
  Duration pingresp_timeout = std::chrono::seconds(20);
  // Limits the server's packets. In 5.0 a maximum_packet_size below the ceiling is announced.
  mqtt::CodecLimits codec = {.maximum_packet_size = mqtt::kPacketSizeCeiling,
                             .topic_levels_max = std::numeric_limits<std::uint16_t>::max(),
                             .user_properties_max = std::numeric_limits<std::uint16_t>::max()};
};

struct ClientSettings {
  mqtt::ProtocolVersion version = mqtt::ProtocolVersion::k5_0;
  std::string client_id;  // If empty, the server assigns it; 3.1 and a resume in 3.1.1 need it.
  // Makes the server discard any session that it has for this client id. Later connections of the
  // same Client resume their session if it is persistent.
  bool clean_start = true;
  // In 5.0 the server keeps the session this long after the connection ends; 0 means not at all. In
  // 3.1.1 the session is persistent exactly if clean_start is false.
  std::uint32_t session_expiry_seconds = 0;
  // Accepts a session that was created under this client id before this object existed, as after a
  // restart of the program. A QoS 2 message whose exchange was unfinished at the restart may be
  // delivered twice. Without this flag such a session ends the connection (MQTT-3.2.2-4).
  bool adopts_session = false;
  // A QoS 1 message gets its PUBACK only through Client::acknowledge.
  bool acknowledges_late = false;
  // A QoS 2 message is finished with its PUBREC, and gets no PUBREL. The session then keeps its id,
  // and does not publish the message again if a later client sends it under that id.
  bool never_releases = false;
  // The client forgets the contents of CONNECT, such as the password, once it has its CONNACK. It
  // cannot connect again.
  bool connects_once = false;
  // A CONNECT of 3.1.1 has mqtt::kBridgeBit, which asks for No Local and Retain As Published.
  bool is_bridge = false;
  std::uint16_t keep_alive_seconds = 60;  // 0 means none. Server Keep Alive overrides it.
  std::optional<std::string> user_name;
  std::optional<std::string> password;
  std::optional<WillSettings> will;
  std::vector<UserProperty> user_properties;  // Sent in CONNECT; 5.0 only.
  ClientLimits limits;
};

// Says whether the settings ask for a persistent session. The server may decide otherwise.
[[nodiscard]] bool keeps_session(const ClientSettings& settings);

// Refuses settings that no CONNECT can carry, with a sentence that names the setting.
[[nodiscard]] Result<void> check(const ClientSettings& settings);

}  // namespace godwit::client
