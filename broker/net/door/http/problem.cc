#include "broker/net/door/http/problem.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/message_json.h"

namespace godwit::net {

DoorProblem problem_of(mqtt::ReasonCode reason) {
  using enum mqtt::ReasonCode;
  switch (reason) {
    case kBadUserNameOrPassword:
      return {DoorProblem::kUnauthenticated};
    case kNotAuthorized:
      return {DoorProblem::kForbidden};
    case kBanned:
      return {DoorProblem::kForbidden, "The user or the address is banned."};
    case kTopicNameInvalid:
      return {DoorProblem::kBadRequest, "A topic may not begin with $share/."};
    case kClientIdentifierNotValid:
      return {DoorProblem::kBadRequest,
              "The client id is too long, or another user has its session."};
    case kSessionTakenOver:
      return {DoorProblem::kQueueInUse};
    case kPacketTooLarge:
      return {DoorProblem::kTooLarge};
    case kQuotaExceeded:
      return {DoorProblem::kQuotaExceeded};
    case kUnspecifiedError:
      return {DoorProblem::kUnavailable};
    default:
      return {DoorProblem::kUnavailable,
              fmt::format("{} The reason is {}.", kDoorProblems[DoorProblem::kUnavailable].sentence,
                          mqtt::reason_code_name(reason))};
  }
}

DoorProblem problem_of(const http::Refusal& refusal) {
  const auto* row = std::ranges::find(kDoorProblems, refusal.status, &DoorProblemRow::status);
  return {static_cast<DoorProblem::Kind>(row - kDoorProblems.begin()),
          refusal.status == 400 ? fmt::format("The request is malformed: {}.", refusal.what) : ""};
}

std::string json_of(const DoorProblem& problem) {
  const DoorProblemRow& row = kDoorProblems[problem.kind];
  return fmt::format(R"({{"error":"{}","message":{}}})", row.name,
                     client::json_string(problem.detail.empty() ? row.sentence : problem.detail));
}

}  // namespace godwit::net
