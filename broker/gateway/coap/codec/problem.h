// A Problem is the reason why a request is refused, or why an observation ends.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "broker/client/request_error.h"
#include "broker/gateway/coap/codec/message.h"
#include "broker/mqtt/types/reason_code.h"

namespace godwit::coap {

struct Problem {
  enum Kind : std::uint8_t {
    kBadRequest,
    kUnauthenticated,
    kUnprovenAddress,
    kBadOption,
    kForbidden,
    kNoRoute,
    kNoValue,
    kWrongMethod,
    kNotAcceptable,
    kIncomplete,
    kTooLarge,
    kQuotaExceeded,
    kNotOffered,
    kBusy,
    kFull,
    kTakenOver,
    kUnavailable,
    kTimeout,
    kNoProxy,
  };

  Kind kind;
  std::string detail = {};  // It replaces the sentence of the kind.
  std::uint32_t retry_seconds = 1;
};

struct ProblemRow {
  std::string_view name;  // This is the label of the metric.
  unsigned number;        // 404 means 4.04.
  std::string_view sentence;

  [[nodiscard]] Code code() const { return static_cast<Code>((number / 100) << 5U | number % 100); }
};

inline constexpr auto kProblems = std::to_array<ProblemRow>({
    {"bad_request", 400, "The request is not valid."},
    {"unauthenticated", 401, "Log in with a pre-shared key, a certificate or POST /login."},
    {"unproven_address", 401, ""},
    {"bad_option", 402, "A critical option is not supported."},
    {"forbidden", 403, "The access rules forbid this."},
    {"no_route", 404, "Topics are below /ps/."},
    {"no_value", 404, "The topic has no retained message."},
    {"wrong_method", 405, "This resource does not take the method."},
    {"not_acceptable", 406, "The message has another Content-Format."},
    {"incomplete", 408, "A block is missing or late. Begin again."},
    {"too_large", 413, "The payload is too large."},
    {"quota_exceeded", 429, "A quota is exceeded."},
    {"not_offered", 501, "The broker does not offer this."},
    {"busy", 503, "Too many requests of this client are under way."},
    {"full", 503, "The node has no room for this request."},
    {"taken_over", 503, "Another device has this client id. Add ?client=NAME."},
    {"unavailable", 503, "The broker cannot serve this now."},
    {"timeout", 504, "The request may have been carried out. Repeat it."},
    {"no_proxy", 505, "The broker is not a proxy."},
});
static_assert(kProblems.size() == Problem::kNoProxy + 1);

[[nodiscard]] Problem problem_of(mqtt::ReasonCode reason);
[[nodiscard]] Problem problem_of(client::RequestError error);

}  // namespace godwit::coap
