#include "broker/mqtt/types/reason_code.h"

#include <array>
#include <cstddef>

namespace godwit::mqtt {
namespace {

// A set of packet types: bit n is the type with value n.
using Types = std::uint16_t;

constexpr Types only(PacketType type) {
  return static_cast<Types>(1U << static_cast<std::uint8_t>(type));
}

constexpr Types kOnConnack = only(PacketType::kConnack);
constexpr Types kOnPuback = only(PacketType::kPuback) | only(PacketType::kPubrec);
constexpr Types kOnPubrel = only(PacketType::kPubrel) | only(PacketType::kPubcomp);
constexpr Types kOnSuback = only(PacketType::kSuback);
constexpr Types kOnUnsuback = only(PacketType::kUnsuback);
constexpr Types kOnDisconnect = only(PacketType::kDisconnect);
constexpr Types kOnAuth = only(PacketType::kAuth);
constexpr Types kOnRequestAcks = kOnSuback | kOnUnsuback;

struct ReasonRow {
  ReasonCode code;
  std::string_view name;
  Types from_client;
  Types from_server;
};

// The rows follow annex B of the conformance list. 0x8C is not allowed in a DISCONNECT: the
// standard lists it there only in its overview of all codes, not in the DISCONNECT table.
constexpr std::array kReasonRows = {
    ReasonRow{ReasonCode::kSuccess, "success", kOnPuback | kOnPubrel | kOnDisconnect,
              kOnConnack | kOnPuback | kOnPubrel | kOnRequestAcks | kOnDisconnect | kOnAuth},
    ReasonRow{ReasonCode::kGrantedQos1, "granted_qos1", 0, kOnSuback},
    ReasonRow{ReasonCode::kGrantedQos2, "granted_qos2", 0, kOnSuback},
    ReasonRow{ReasonCode::kDisconnectWithWill, "disconnect_with_will", kOnDisconnect, 0},
    ReasonRow{ReasonCode::kNoMatchingSubscribers, "no_matching_subscribers", 0, kOnPuback},
    ReasonRow{ReasonCode::kNoSubscriptionExisted, "no_subscription_existed", 0, kOnUnsuback},
    ReasonRow{ReasonCode::kContinueAuthentication, "continue_authentication", kOnAuth, kOnAuth},
    ReasonRow{ReasonCode::kReAuthenticate, "re_authenticate", kOnAuth, 0},
    ReasonRow{ReasonCode::kUnspecifiedError, "unspecified_error", kOnPuback | kOnDisconnect,
              kOnConnack | kOnPuback | kOnRequestAcks | kOnDisconnect},
    ReasonRow{ReasonCode::kMalformedPacket, "malformed_packet", kOnDisconnect,
              kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kProtocolError, "protocol_error", kOnDisconnect,
              kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kImplementationSpecificError, "implementation_specific_error",
              kOnPuback | kOnDisconnect, kOnConnack | kOnPuback | kOnRequestAcks | kOnDisconnect},
    ReasonRow{ReasonCode::kUnsupportedProtocolVersion, "unsupported_protocol_version", 0,
              kOnConnack},
    ReasonRow{ReasonCode::kClientIdentifierNotValid, "client_identifier_not_valid", 0, kOnConnack},
    ReasonRow{ReasonCode::kBadUserNameOrPassword, "bad_user_name_or_password", 0, kOnConnack},
    ReasonRow{ReasonCode::kNotAuthorized, "not_authorized", kOnPuback,
              kOnConnack | kOnPuback | kOnRequestAcks | kOnDisconnect},
    ReasonRow{ReasonCode::kServerUnavailable, "server_unavailable", 0, kOnConnack},
    ReasonRow{ReasonCode::kServerBusy, "server_busy", 0, kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kBanned, "banned", 0, kOnConnack},
    ReasonRow{ReasonCode::kServerShuttingDown, "server_shutting_down", 0, kOnDisconnect},
    ReasonRow{ReasonCode::kBadAuthenticationMethod, "bad_authentication_method", 0, kOnConnack},
    ReasonRow{ReasonCode::kKeepAliveTimeout, "keep_alive_timeout", 0, kOnDisconnect},
    ReasonRow{ReasonCode::kSessionTakenOver, "session_taken_over", 0, kOnDisconnect},
    ReasonRow{ReasonCode::kTopicFilterInvalid, "topic_filter_invalid", 0,
              kOnRequestAcks | kOnDisconnect},
    ReasonRow{ReasonCode::kTopicNameInvalid, "topic_name_invalid", kOnPuback | kOnDisconnect,
              kOnConnack | kOnPuback | kOnDisconnect},
    ReasonRow{ReasonCode::kPacketIdentifierInUse, "packet_identifier_in_use", kOnPuback,
              kOnPuback | kOnRequestAcks},
    ReasonRow{ReasonCode::kPacketIdentifierNotFound, "packet_identifier_not_found", kOnPubrel,
              kOnPubrel},
    ReasonRow{ReasonCode::kReceiveMaximumExceeded, "receive_maximum_exceeded", kOnDisconnect,
              kOnDisconnect},
    ReasonRow{ReasonCode::kTopicAliasInvalid, "topic_alias_invalid", kOnDisconnect, kOnDisconnect},
    ReasonRow{ReasonCode::kPacketTooLarge, "packet_too_large", kOnDisconnect,
              kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kMessageRateTooHigh, "message_rate_too_high", kOnDisconnect,
              kOnDisconnect},
    ReasonRow{ReasonCode::kQuotaExceeded, "quota_exceeded", kOnPuback | kOnDisconnect,
              kOnConnack | kOnPuback | kOnSuback | kOnDisconnect},
    ReasonRow{ReasonCode::kAdministrativeAction, "administrative_action", kOnDisconnect,
              kOnDisconnect},
    ReasonRow{ReasonCode::kPayloadFormatInvalid, "payload_format_invalid",
              kOnPuback | kOnDisconnect, kOnConnack | kOnPuback | kOnDisconnect},
    ReasonRow{ReasonCode::kRetainNotSupported, "retain_not_supported", 0,
              kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kQosNotSupported, "qos_not_supported", 0, kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kUseAnotherServer, "use_another_server", 0, kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kServerMoved, "server_moved", 0, kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kSharedSubscriptionsNotSupported, "shared_subscriptions_not_supported", 0,
              kOnSuback | kOnDisconnect},
    ReasonRow{ReasonCode::kConnectionRateExceeded, "connection_rate_exceeded", 0,
              kOnConnack | kOnDisconnect},
    ReasonRow{ReasonCode::kMaximumConnectTime, "maximum_connect_time", 0, kOnDisconnect},
    ReasonRow{ReasonCode::kSubscriptionIdentifiersNotSupported,
              "subscription_identifiers_not_supported", 0, kOnSuback | kOnDisconnect},
    ReasonRow{ReasonCode::kWildcardSubscriptionsNotSupported,
              "wildcard_subscriptions_not_supported", 0, kOnSuback | kOnDisconnect},
};

// Maps a code to its position in kReasonRows plus one, or to 0 if the standard does not define it.
constexpr std::array<std::uint8_t, 256> index_rows() {
  std::array<std::uint8_t, 256> index{};
  for (std::size_t i = 0; i < kReasonRows.size(); ++i) {
    index[static_cast<std::uint8_t>(kReasonRows[i].code)] = static_cast<std::uint8_t>(i + 1);
  }
  return index;
}

constexpr std::array<std::uint8_t, 256> kReasonIndex = index_rows();

const ReasonRow* find_row(ReasonCode code) {
  const std::uint8_t position = kReasonIndex[static_cast<std::uint8_t>(code)];
  return position == 0 ? nullptr : &kReasonRows[position - 1U];
}

}  // namespace

std::string_view reason_code_name(ReasonCode code) {
  const ReasonRow* row = find_row(code);
  return row == nullptr ? "unknown" : row->name;
}

bool reason_code_allowed(ReasonCode code, PacketType type, Sender sender) {
  const ReasonRow* row = find_row(code);
  if (row == nullptr) {
    return false;
  }
  const Types types = sender == Sender::kClient ? row->from_client : row->from_server;
  return (types & only(type)) != 0;
}

std::optional<std::uint8_t> connack_return_code(ReasonCode code) {
  switch (code) {
    case ReasonCode::kSuccess:
      return 0;
    case ReasonCode::kUnsupportedProtocolVersion:
      return 1;
    case ReasonCode::kClientIdentifierNotValid:
      return 2;
    case ReasonCode::kServerUnavailable:
    case ReasonCode::kServerBusy:
      return 3;
    case ReasonCode::kBadUserNameOrPassword:
      return 4;
    case ReasonCode::kNotAuthorized:
    case ReasonCode::kBanned:
      return 5;
    default:
      return std::nullopt;
  }
}

}  // namespace godwit::mqtt
