#include "broker/http/conditions.h"

namespace godwit::http {

namespace {

// These fields need no refusal: a whole answer with the status 200 is a right one to Range,
// If-Range and If-Modified-Since, and an If-None-Match with entity tags is true.
std::optional<Refusal> refusal_of(const Field& field, bool is_read) {
  const auto is = [&](std::string_view name) { return names_equal(field.name, name); };
  if (is("If-Match") && field.value != "*") {
    return Refusal{412, "If-Match is false, because nothing here has an entity tag"};
  }
  if (is("If-Match") || is("If-Unmodified-Since") ||
      (is("If-None-Match") && list_has(field.value, "*"))) {
    return Refusal{501,
                   "`If-Match: *`, `If-None-Match: *` and If-Unmodified-Since are not offered"};
  }
  if (is("Content-Range") && !is_read) {
    return Refusal{400, "Content-Range is not offered; send the whole body"};
  }
  if (is("Content-Encoding") && !is_read && !field.value.empty() &&
      !names_equal(field.value, "identity")) {
    return Refusal{415, "Content-Encoding is not offered; send the body as it is meant"};
  }
  if (is("Expect") && !field.value.empty() && !names_equal(field.value, "100-continue")) {
    return Refusal{417, "the only Expect is 100-continue"};
  }
  if (is("X-HTTP-Method-Override") || is("X-HTTP-Method") || is("X-Method-Override")) {
    return Refusal{400, "no field overrides the method; send the method itself"};
  }
  return std::nullopt;
}

}  // namespace

std::optional<Refusal> unmet_field(const Request& request) {
  const bool is_read = request.method == "GET" || request.method == "HEAD";
  for (const Field& field : request.fields) {
    if (const auto refusal = refusal_of(field, is_read)) {
      return refusal;
    }
  }
  return std::nullopt;
}

}  // namespace godwit::http
