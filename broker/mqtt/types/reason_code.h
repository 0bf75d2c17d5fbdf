// Reason codes of MQTT 5.0, section 2.4. The broker uses them internally for all versions; the
// encoder decides what a 3.x client receives.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "broker/mqtt/types/types.h"

namespace godwit::mqtt {

enum class ReasonCode : std::uint8_t {
  kSuccess = 0x00,  // Also "normal disconnection" and "granted QoS 0".
  kGrantedQos1 = 0x01,
  kGrantedQos2 = 0x02,
  kDisconnectWithWill = 0x04,
  kNoMatchingSubscribers = 0x10,
  kNoSubscriptionExisted = 0x11,
  kContinueAuthentication = 0x18,
  kReAuthenticate = 0x19,
  kUnspecifiedError = 0x80,
  kMalformedPacket = 0x81,
  kProtocolError = 0x82,
  kImplementationSpecificError = 0x83,
  kUnsupportedProtocolVersion = 0x84,
  kClientIdentifierNotValid = 0x85,
  kBadUserNameOrPassword = 0x86,
  kNotAuthorized = 0x87,
  kServerUnavailable = 0x88,
  kServerBusy = 0x89,
  kBanned = 0x8A,
  kServerShuttingDown = 0x8B,
  kBadAuthenticationMethod = 0x8C,
  kKeepAliveTimeout = 0x8D,
  kSessionTakenOver = 0x8E,
  kTopicFilterInvalid = 0x8F,
  kTopicNameInvalid = 0x90,
  kPacketIdentifierInUse = 0x91,
  kPacketIdentifierNotFound = 0x92,
  kReceiveMaximumExceeded = 0x93,
  kTopicAliasInvalid = 0x94,
  kPacketTooLarge = 0x95,
  kMessageRateTooHigh = 0x96,
  kQuotaExceeded = 0x97,
  kAdministrativeAction = 0x98,
  kPayloadFormatInvalid = 0x99,
  kRetainNotSupported = 0x9A,
  kQosNotSupported = 0x9B,
  kUseAnotherServer = 0x9C,
  kServerMoved = 0x9D,
  kSharedSubscriptionsNotSupported = 0x9E,
  kConnectionRateExceeded = 0x9F,
  kMaximumConnectTime = 0xA0,
  kSubscriptionIdentifiersNotSupported = 0xA1,
  kWildcardSubscriptionsNotSupported = 0xA2,
};

[[nodiscard]] constexpr bool is_error(ReasonCode code) {
  return static_cast<std::uint8_t>(code) >= 0x80;
}

// Returns a name for logs and metric labels, such as "not_authorized". Returns "unknown" for a
// value that the standard does not define.
[[nodiscard]] std::string_view reason_code_name(ReasonCode code);

// Returns whether the tables of the standard (conformance annex B) allow `code` in a packet of this
// type from this sender. MQTT-3.2.2-8, MQTT-3.4.2-1, MQTT-3.5.2-1, MQTT-3.6.2-1, MQTT-3.7.2-1,
// MQTT-3.9.3-2, MQTT-3.11.3-2, MQTT-3.14.2-1, MQTT-3.15.2-1.
[[nodiscard]] bool reason_code_allowed(ReasonCode code, PacketType type, Sender sender);

// Returns the 3.x CONNACK return code for a refusal (E-116). Returns none if 3.x has no such code;
// the connection is then closed without a packet.
[[nodiscard]] std::optional<std::uint8_t> connack_return_code(ReasonCode code);

}  // namespace godwit::mqtt
