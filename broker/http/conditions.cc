#include "broker/http/conditions.h"

#include <charconv>
#include <cstdint>

namespace godwit::http {

namespace {

bool is_read(const Request& request) { return request.method == "GET" || request.method == "HEAD"; }

// Says whether a Content-Range reads "bytes 0-LAST/LENGTH", and leaves no byte out.
bool is_whole_range(std::string_view range) {
  const std::string_view digits = range.substr(range.rfind('/') + 1);
  std::uint64_t length = 0;
  std::from_chars(digits.begin(), digits.end(), length);
  return length > 0 &&
         range == "bytes 0-" + std::to_string(length - 1) + '/' + std::to_string(length);
}

// These fields need no refusal: a whole answer with the status 200 is a right one to Range,
// If-Range and If-Modified-Since, and an If-None-Match with entity tags is true. Without a date,
// If-Unmodified-Since must be ignored (RFC 9110 section 13.1.4).
std::optional<Refusal> refusal_of(const Field& field, const Request& request) {
  const auto is = [&](std::string_view name) { return names_equal(field.name, name); };
  if (is("If-Match") && field.value != "*") {
    return Refusal{412, "If-Match is false, because nothing here has an entity tag"};
  }
  if (is("If-None-Match") && list_has(field.value, "*") && !is_read(request)) {
    return Refusal{
        501, "`If-None-Match: *` is not offered, because no change can depend on what exists"};
  }
  if (is("Content-Range") && !is_read(request) && !is_whole_range(field.value)) {
    return Refusal{400, "Content-Range is not offered; send the whole body"};
  }
  if (is("Expect") && !field.value.empty() && !names_equal(field.value, "100-continue")) {
    return Refusal{417, "the only Expect is 100-continue"};
  }
  if ((is("X-HTTP-Method-Override") || is("X-HTTP-Method") || is("X-Method-Override")) &&
      !field.value.empty() && !names_equal(field.value, request.method)) {
    return Refusal{400, "no field overrides the method; send the method itself"};
  }
  return std::nullopt;
}

}  // namespace

std::optional<Refusal> unmet_field(const Request& request) {
  for (const Field& field : request.fields) {
    if (const auto refusal = refusal_of(field, request)) {
      return refusal;
    }
  }
  return std::nullopt;
}

std::string ignored_fields(const Request& request, bool honours_key) {
  std::string names;
  const auto add_unless = [&](std::string_view name, bool is_honoured) {
    if (!is_honoured && !is_read(request) && !request.field(name).empty()) {
      names.append(names.empty() ? "" : ", ").append(name);
    }
  };
  add_unless("Content-Encoding", names_equal(request.field("Content-Encoding"), "identity"));
  add_unless(kIdempotencyKey, honours_key);
  add_unless("If-Match", false);
  add_unless("If-Unmodified-Since", false);
  return names;
}

}  // namespace godwit::http
