// A Problem is the reason why a request is refused. Each kind has a status, a name for programs
// and metrics, and a sentence for people.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "broker/client/request_error.h"
#include "broker/http/message.h"
#include "broker/mqtt/types/reason_code.h"

namespace godwit::door {

struct Problem {
  // The enumerators are in the order of kProblems.
  enum Kind : std::uint8_t {
    kBadRequest,
    kUnauthenticated,
    kForbidden,
    kForeignOrigin,
    kNoRoute,
    kNoValue,
    kNoHistory,
    kWrongMethod,
    kTooSlow,
    kQueueInUse,
    kStartGone,
    kFalseCondition,
    kTooLarge,
    kUnknownEncoding,
    kUnknownExpectation,
    kQuotaExceeded,
    kHeadTooLarge,
    kNotOffered,
    kUnavailable,
    kUnconfirmed,
    kWrongVersion,
  };
  Kind kind;
  std::string detail = {};  // If it is empty, the sentence of the kind applies.
  std::uint32_t retry_seconds = 1;

  // Returns whether the same request may succeed in a moment.
  [[nodiscard]] bool is_passing() const { return kind == kQuotaExceeded || kind == kUnavailable; }
};

struct ProblemRow {
  unsigned status;
  std::string_view name;
  std::string_view sentence;
};
inline constexpr auto kProblems = std::to_array<ProblemRow>({
    {400, "bad_request", "The request is not valid."},
    {401, "unauthenticated", "The user name and password, or the token, are missing or wrong."},
    {403, "forbidden", "The access rules do not allow this, or the topic belongs to the broker."},
    {403, "foreign_origin", "The option `origins` of this listener does not name the web page."},
    {404, "no_route", "There is no such path. /v1/openapi.yaml lists all."},
    {404, "no_value", "The topic has no retained message."},
    {404, "no_history", "There is no history of this name."},
    {405, "wrong_method", "The path does not take this method."},
    {408, "too_slow", "The request arrives too slowly."},
    {409, "queue_in_use", "A newer request has taken the queue over."},
    {410, "start_gone", "The start is trimmed, or is from before a restore."},
    {412, "false_condition", "The condition of the request is false."},
    {413, "too_large", "The message is larger than the broker takes."},
    {415, "unknown_encoding", "The body has a Content-Encoding."},
    {417, "unknown_expectation", "The field Expect is not known."},
    {429, "quota_exceeded", "A limit of the broker is reached. Try again."},
    {431, "head_too_large", "The head of the request is too large."},
    {501, "not_offered", "The broker is configured without a feature that this request needs."},
    {503, "unavailable", "This node cannot serve the request now. Try again, or at another node."},
    {504, "unconfirmed", "The message is not confirmed, but it may have been taken. Repeat it."},
    {505, "wrong_version", "Only HTTP/1.1 and HTTP/1.0 are spoken."},
});
static_assert(kProblems.size() == Problem::kWrongVersion + 1);

// Translates the code of a PUBACK, SUBACK or DISCONNECT.
[[nodiscard]] Problem problem_of(mqtt::ReasonCode reason);
[[nodiscard]] Problem problem_of(const http::Refusal& refusal);
[[nodiscard]] Problem problem_of(client::RequestError error);
// Returns the members of the door's own form, and those of RFC 9457.
[[nodiscard]] std::string json_of(const Problem& problem);

}  // namespace godwit::door
