// A Problem says why a request of an operator has failed. It becomes a response of RFC 9457.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"

namespace godwit::admin {

struct ProblemKind {
  unsigned status;
  std::string_view name;  // Scripts may rely on it. It is also the label of a metric.
  std::string_view title;
};

inline constexpr ProblemKind kInvalid{400, "invalid", "The request is not valid"};
inline constexpr ProblemKind kUnauthenticated{401, "unauthenticated", "A token is needed"};
inline constexpr ProblemKind kForbidden{403, "forbidden", "The role does not allow this"};
inline constexpr ProblemKind kNotFound{404, "not_found", "There is no such thing"};
inline constexpr ProblemKind kWrongMethod{405, "wrong_method", "The method is not allowed"};
inline constexpr ProblemKind kRefused{409, "refused", "The broker refuses this now"};
inline constexpr ProblemKind kGone{410, "gone", "This has ended"};
inline constexpr ProblemKind kNoLength{411, "no_length", "The body needs a Content-Length"};
inline constexpr ProblemKind kFalseCondition{412, "false_condition", "The condition is false"};
inline constexpr ProblemKind kTooLarge{413, "too_large", "The body is too large"};
inline constexpr ProblemKind kUnknownEncoding{415, "unknown_encoding", "The encoding is not known"};
inline constexpr ProblemKind kUnknownExpectation{417, "unknown_expectation", "Expect is not known"};
inline constexpr ProblemKind kNotOffered{501, "not_offered", "This is not offered"};
inline constexpr ProblemKind kUnavailable{503, "unavailable", "The answer cannot be had now"};
inline constexpr ProblemKind kUnconfirmed{504, "unconfirmed", "The change may still take effect"};
inline constexpr std::array kProblemKinds{kInvalid,    kUnauthenticated, kForbidden,
                                          kNotFound,   kWrongMethod,     kRefused,
                                          kGone,       kNoLength,        kFalseCondition,
                                          kTooLarge,   kUnknownEncoding, kUnknownExpectation,
                                          kNotOffered, kUnavailable,     kUnconfirmed};

// A status that no kind has counts as kInvalid.
[[nodiscard]] constexpr ProblemKind kind_with(unsigned status) {
  const auto* found = std::ranges::find(kProblemKinds, status, &ProblemKind::status);
  return found == kProblemKinds.end() ? kInvalid : *found;
}

struct Problem {
  ProblemKind kind = kInvalid;
  std::string detail;  // Sentences that say what to do.
  // This node has begun the work. It gets the request, and the problem holds only if it is no
  // member.
  std::string begun_at = {};
};

template <class T>
using Outcome = Result<T, Problem>;

[[nodiscard]] inline std::unexpected<Problem> problem(const ProblemKind& kind, std::string detail) {
  return fail(Problem{kind, std::move(detail)});
}

}  // namespace godwit::admin
