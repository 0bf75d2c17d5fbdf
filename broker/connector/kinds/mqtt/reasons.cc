#include "broker/connector/kinds/mqtt/reasons.h"

#include <fmt/format.h>

namespace godwit::bridge {

using client::EndedBy;
using mqtt::ReasonCode;

Cause cause_of(ReasonCode reason) {
  switch (reason) {
    case ReasonCode::kTopicNameInvalid:
    case ReasonCode::kPacketTooLarge:
    case ReasonCode::kPayloadFormatInvalid:
      return Cause::kMessage;
    // A wrong rule or token must not turn a backlog into dead letters.
    case ReasonCode::kNotAuthorized:
    case ReasonCode::kUnsupportedProtocolVersion:
    case ReasonCode::kClientIdentifierNotValid:
    case ReasonCode::kBadUserNameOrPassword:
    case ReasonCode::kBanned:
    case ReasonCode::kBadAuthenticationMethod:
    case ReasonCode::kTopicFilterInvalid:
    case ReasonCode::kRetainNotSupported:
    case ReasonCode::kQosNotSupported:
    case ReasonCode::kServerMoved:
    case ReasonCode::kSharedSubscriptionsNotSupported:
    case ReasonCode::kWildcardSubscriptionsNotSupported:
      return Cause::kSettings;
    case ReasonCode::kServerUnavailable:
    case ReasonCode::kServerBusy:
    case ReasonCode::kServerShuttingDown:
    case ReasonCode::kKeepAliveTimeout:
    case ReasonCode::kSessionTakenOver:
    case ReasonCode::kReceiveMaximumExceeded:
    case ReasonCode::kMessageRateTooHigh:
    case ReasonCode::kAdministrativeAction:
    case ReasonCode::kUseAnotherServer:
    case ReasonCode::kConnectionRateExceeded:
    case ReasonCode::kMaximumConnectTime:
      return Cause::kOutage;
    default:  // "Quota exceeded" may also mean that one message has too many properties.
      return Cause::kUnknown;
  }
}

Cause cause_of(const client::Ending& ending) {
  if (ending.by == EndedBy::kServer) {
    return cause_of(ending.reason);
  }
  return ending.by == EndedBy::kNetwork ? Cause::kUnknown : Cause::kOutage;
}

outbound::Fault fault_of(std::string_view deed, ReasonCode reason, std::string_view detail) {
  return {
      fmt::format("the remote broker {}: {} (0x{:02X}){}{}", deed, mqtt::reason_code_name(reason),
                  static_cast<unsigned>(reason), detail.empty() ? "" : ", ", detail),
      cause_of(reason) == Cause::kSettings};
}

outbound::Fault fault_of(const client::Ending& ending, std::string_view loss) {
  switch (ending.by) {
    case EndedBy::kServer:
      return fault_of("has ended the connection", ending.reason, ending.text);
    case EndedBy::kBadPacket:
      return {fmt::format("the remote broker breaks the protocol: {}", ending.text)};
    case EndedBy::kUnanswering:
      return {fmt::format("the remote broker is silent: {}", ending.text)};
    case EndedBy::kNetwork:
      break;
  }
  if (loss.empty()) {
    return {"the remote broker has closed the connection"};
  }
  const auto says = [&](std::string_view word) { return loss.contains(word); };
  return {fmt::format("the connection to the remote broker has failed: {}", loss),
          says("certificate") || says("mismatch") || says("unknown ca")};
}

}  // namespace godwit::bridge
