#include "broker/gateway/http/problem.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/messages/message_json.h"

namespace godwit::door {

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
      return {Problem::kForbidden, "The user, the certificate or the address is banned."};
    case kTopicNameInvalid:
      return {Problem::kBadRequest, "A topic may not begin with $share/."};
    case kClientIdentifierNotValid:
      return {Problem::kBadRequest, "The client id is too long, or another user has its session."};
    case kSessionTakenOver:
      return {Problem::kQueueInUse};
    case kPacketTooLarge:
      return {Problem::kTooLarge};
    case kConnectionRateExceeded:
      return {Problem::kQuotaExceeded, "The address logs in too often."};
    case kQuotaExceeded:
      return {Problem::kQuotaExceeded};
    case kUnspecifiedError:
      return {Problem::kUnavailable};
    default:
      return {Problem::kUnavailable,
              fmt::format("{} The reason is {}.", kProblems[Problem::kUnavailable].sentence,
                          mqtt::reason_code_name(reason))};
  }
}

Problem problem_of(const http::Refusal& refusal) {
  const auto* row = std::ranges::find(kProblems, refusal.status, &ProblemRow::status);
  const auto kind = static_cast<Problem::Kind>(row - kProblems.begin());
  return {kind, kind == Problem::kTooLarge ? "" : refusal.sentence()};
}

Problem problem_of(client::RequestError error) {
  if (error == client::RequestError::kTooLarge) {
    return {Problem::kTooLarge};
  }
  const bool may_pass = client::is_passing(error) || error == client::RequestError::kOffline;
  return {may_pass ? Problem::kUnavailable : Problem::kNotOffered,
          fmt::format("The request is not served, because {}.", request_error_text(error))};
}

std::string json_of(const Problem& problem) {
  const ProblemRow& row = kProblems[problem.kind];
  return fmt::format(R"({{"error":"{0}","message":{1},"type":"urn:godwit:problem:{0}",)"
                     R"("title":{2},"status":{3},"detail":{1}}})",
                     row.name,
                     client::json_string(problem.detail.empty() ? row.sentence : problem.detail),
                     client::json_string(row.sentence), row.status);
}

}  // namespace godwit::door
