#include "broker/gateway/coap/codec/problem.h"

#include <fmt/format.h>

namespace godwit::coap {

Problem problem_of(mqtt::ReasonCode reason) {
  using enum mqtt::ReasonCode;
  switch (reason) {
    case kBadUserNameOrPassword:
      return {Problem::kUnauthenticated};
    case kMaximumConnectTime:
      return {Problem::kUnauthenticated, "The login has expired."};
    case kNotAuthorized:
      return {Problem::kForbidden};
    case kBanned:
      return {Problem::kForbidden,
              "The client, the user, the certificate or the address is banned."};
    case kClientIdentifierNotValid:
      return {Problem::kBadRequest, "User, client and topic are too long for a client id."};
    case kSessionTakenOver:
      return {Problem::kTakenOver};
    case kPacketTooLarge:
      return {Problem::kTooLarge};
    case kConnectionRateExceeded:
      return {Problem::kQuotaExceeded, "The address logs in too often."};
    case kQuotaExceeded:
      return {Problem::kQuotaExceeded};
    default:
      return {Problem::kUnavailable,
              fmt::format("The broker cannot serve this now: {}.", mqtt::reason_code_name(reason))};
  }
}

Problem problem_of(client::RequestError error) {
  if (error == client::RequestError::kTooLarge) {
    return {Problem::kTooLarge};
  }
  if (client::is_passing(error)) {
    return {Problem::kBusy};
  }
  return {error == client::RequestError::kOffline ? Problem::kUnavailable : Problem::kNotOffered,
          fmt::format("The request is not served, because {}.", request_error_text(error))};
}

}  // namespace godwit::coap
