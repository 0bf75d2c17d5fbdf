// The properties of MQTT 5.0 (table 2-4) as one table: identifier, type, where each may appear,
// whether it may repeat, and its range. Decoder, encoder checks, tests and documentation read this
// table; a rule about a property belongs here and nowhere else.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "base/bytes.h"
#include "broker/mqtt/types/reason_code.h"
#include "broker/mqtt/types/types.h"

namespace godwit::mqtt {

enum class PropertyId : std::uint8_t {
  kPayloadFormatIndicator = 0x01,
  kMessageExpiryInterval = 0x02,
  kContentType = 0x03,
  kResponseTopic = 0x08,
  kCorrelationData = 0x09,
  kSubscriptionIdentifier = 0x0B,
  kSessionExpiryInterval = 0x11,
  kAssignedClientIdentifier = 0x12,
  kServerKeepAlive = 0x13,
  kAuthenticationMethod = 0x15,
  kAuthenticationData = 0x16,
  kRequestProblemInformation = 0x17,
  kWillDelayInterval = 0x18,
  kRequestResponseInformation = 0x19,
  kResponseInformation = 0x1A,
  kServerReference = 0x1C,
  kReasonString = 0x1F,
  kReceiveMaximum = 0x21,
  kTopicAliasMaximum = 0x22,
  kTopicAlias = 0x23,
  kMaximumQos = 0x24,
  kRetainAvailable = 0x25,
  kUserProperty = 0x26,
  kMaximumPacketSize = 0x27,
  kWildcardSubscriptionAvailable = 0x28,
  kSubscriptionIdentifierAvailable = 0x29,
  kSharedSubscriptionAvailable = 0x2A,
};

enum class PropertyType : std::uint8_t {
  kByte,
  kU16,
  kU32,
  kVarint,
  kString,
  kBinary,
  kStringPair
};

// The places where a list of properties can appear. A will has its own list inside CONNECT.
enum class PropertyPlace : std::uint8_t {
  kConnect = 1,
  kConnack = 2,
  kPublish = 3,
  kPuback = 4,
  kPubrec = 5,
  kPubrel = 6,
  kPubcomp = 7,
  kSubscribe = 8,
  kSuback = 9,
  kUnsubscribe = 10,
  kUnsuback = 11,
  kDisconnect = 14,
  kAuth = 15,
  kWill = 16,
};

// A set of places: bit n is the place with value n.
using PropertyPlaces = std::uint32_t;

struct PropertyRule {
  PropertyId id;
  std::string_view name;  // "Session Expiry Interval"
  PropertyType type;
  PropertyPlaces from_client;  // Places where a client may send the property.
  PropertyPlaces from_server;  // Places where a server may send the property.
  PropertyPlaces repeatable;   // Places where the property may appear more than once.
  std::uint32_t minimum;       // Range of a numeric value; both ends are included.
  std::uint32_t maximum;
  bool is_topic = false;  // The text is a topic name: no wildcard, not empty (Response Topic).
  ReasonCode out_of_range = ReasonCode::kProtocolError;  // Error for a number out of range.
};

// Returns all rows, in the order of their identifiers.
[[nodiscard]] std::span<const PropertyRule> property_rules();

// Returns null for an identifier that the standard does not define.
[[nodiscard]] const PropertyRule* find_property_rule(std::uint32_t id);

// One property of a list, as a view. The property's type determines which members are set.
struct Property {
  PropertyId id{};
  std::uint32_t number = 0;  // kByte, kU16, kU32, kVarint
  std::string_view text;     // kString; name of a kStringPair; bytes of a kBinary
  std::string_view value;    // value of a kStringPair

  [[nodiscard]] constexpr bool is_user_property(std::string_view name) const {
    return id == PropertyId::kUserProperty && text == name;
  }
};

}  // namespace godwit::mqtt
