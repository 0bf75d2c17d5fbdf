// Each packet has one struct for all versions. The decoder fills it with views of the input bytes,
// and the encoder takes it as input. Fields that a version does not have keep their defaults.
//
// A struct is valid as long as the bytes that it refers to. A caller copies what must live longer.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "base/bytes.h"
#include "broker/mqtt/codec/properties.h"
#include "broker/mqtt/text/topic.h"
#include "broker/mqtt/types/reason_code.h"
#include "broker/mqtt/types/types.h"

namespace godwit::mqtt {

// MQTT 5.0, 3.1.3.2 to 3.1.3.4.
struct Will {
  TopicName topic;
  ByteView payload;
  PropertiesView properties;
  Qos qos = Qos::kAtMostOnce;
  bool retain = false;
  friend bool operator==(const Will& a, const Will& b) {
    return a.topic == b.topic && as_text(a.payload) == as_text(b.payload) &&
           a.properties == b.properties && a.qos == b.qos && a.retain == b.retain;
  }
};

struct Connect {
  ProtocolVersion version = ProtocolVersion::k5_0;
  std::string_view client_id;  // If empty, the server is asked to assign an id.
  bool clean_start = false;    // 3.x: Clean Session.
  std::uint16_t keep_alive_seconds = 0;
  std::optional<Will> will;
  std::optional<std::string_view> user_name;
  std::optional<ByteView> password;
  PropertiesView properties;
  bool is_bridge = false;  // The protocol level has kBridgeBit.
};

// A broker that connects as a bridge sets this bit in the protocol level of 3.1 or 3.1.1. It means
// No Local and Retain As Published, which these versions lack. No standard defines it (E-094).
inline constexpr unsigned kBridgeBit = 0x80;

struct Connack {
  bool session_present = false;
  // 3.x sends return codes instead; 1 to 5 are read as 0x84, 0x85, 0x88, 0x86, 0x87.
  ReasonCode reason_code = ReasonCode::kSuccess;
  PropertiesView properties;
};

struct Publish {
  TopicName topic;  // Empty only in 5.0 and with a topic alias.
  ByteView payload;
  PropertiesView properties;
  PacketId packet_id = kNoPacketId;  // kNoPacketId exactly at QoS 0.
  Qos qos = Qos::kAtMostOnce;
  bool dup = false;
  bool retain = false;
  // The decoder fills these two fields while it checks the properties, so the hot path searches no
  // list. The encoder writes these fields and skips the same two properties in `properties`.
  std::uint16_t topic_alias = 0;                         // 0: none.
  std::optional<std::uint32_t> message_expiry_interval;  // Seconds.
  // No packet has this field. A cluster orders the RETAIN messages of a topic by it; 0 means none.
  std::uint64_t retained_version = 0;
};

// PUBACK, PUBREC, PUBREL and PUBCOMP have the same layout.
struct PublishAck {
  PacketType type = PacketType::kPuback;
  PacketId packet_id = kNoPacketId;
  ReasonCode reason_code = ReasonCode::kSuccess;
  PropertiesView properties;
};

enum class RetainHandling : std::uint8_t { kSend = 0, kSendIfNew = 1, kDoNotSend = 2 };

// MQTT 5.0, 3.8.3.1. A 3.x packet carries only the QoS.
struct SubscriptionOptions {
  Qos qos = Qos::kAtMostOnce;
  bool no_local = false;
  bool retain_as_published = false;
  RetainHandling retain_handling = RetainHandling::kSend;
  friend bool operator==(const SubscriptionOptions&, const SubscriptionOptions&) = default;
};

struct FilterRequest {
  TopicFilter filter;
  SubscriptionOptions options;  // Default values in an UNSUBSCRIBE.
};

// A view of the checked filters of a SUBSCRIBE or UNSUBSCRIBE. A packet has at least one filter.
class FilterRequests {
 public:
  FilterRequests() = default;
  // `with_options` says whether an option byte follows each filter (SUBSCRIBE). `raw` must already
  // be checked.
  FilterRequests(ByteView raw, bool with_options) : raw_(raw), with_options_(with_options) {}

  // Takes the next request off this list; returns false at the end. Copy the list to walk it twice.
  bool next(FilterRequest& request);
  [[nodiscard]] ByteView raw() const { return raw_; }

 private:
  ByteView raw_;
  bool with_options_ = true;
};

struct Subscribe {
  PacketId packet_id = kNoPacketId;
  PropertiesView properties;
  FilterRequests requests;
};

struct Suback {
  PacketId packet_id = kNoPacketId;
  PropertiesView properties;
  ByteView reason_codes;  // One code per filter, in request order; 0x80 is failure in 3.1.1.
};

struct Unsubscribe {
  PacketId packet_id = kNoPacketId;
  PropertiesView properties;
  FilterRequests requests;
};

struct Unsuback {
  PacketId packet_id = kNoPacketId;
  PropertiesView properties;
  ByteView reason_codes;  // Empty in 3.x, which has none.
};

struct Pingreq {};
struct Pingresp {};

struct Disconnect {
  ReasonCode reason_code = ReasonCode::kSuccess;
  PropertiesView properties;
};

struct Auth {
  ReasonCode reason_code = ReasonCode::kSuccess;
  PropertiesView properties;
};

// Any packet, for code that treats all packets alike: tests, fuzzers and the client side.
using Packet = std::variant<Connect, Connack, Publish, PublishAck, Subscribe, Suback, Unsubscribe,
                            Unsuback, Pingreq, Pingresp, Disconnect, Auth>;

}  // namespace godwit::mqtt
