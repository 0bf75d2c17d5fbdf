// Parses HTTP/1.1 requests and formats responses. Pure.
//
// The parts of RFC 9112 that the administration, the HTTP door and WebSocket need are supported.
// The caller reads the body. Everything else is refused with a status, and the connection is
// then closed.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace godwit::net {

struct HttpField {
  std::string name;   // Name as received; compare it with http_names_equal.
  std::string value;  // Value without surrounding whitespace.
};

struct HttpRequest {
  std::string method;  // Such as "GET".
  std::string target;  // "/metrics?x=1": begins with a slash, printable ASCII.
  std::vector<HttpField> fields = {};
  std::string body = {};
};

struct HttpResponse {
  unsigned status = 200;
  std::string content_type;
  std::string body;
  std::vector<HttpField> fields = {};  // Further fields, with values that the broker has made.
};

// The head of one request.
struct HttpHead {
  HttpRequest request;
  bool version_1_0 = false;
  bool keep_alive = true;                     // The client wants to keep the connection open.
  std::size_t size = 0;                       // Length in bytes, including the empty line.
  std::optional<std::size_t> body_bytes = 0;  // It is empty if the body comes in chunks.
};

// The reason why a request is refused.
struct HttpRefusal {
  unsigned status;
  std::string_view what;  // A literal.
};

// Parses the head at the start of `bytes`. Returns nothing while the head is incomplete. A head
// that does not end within `head_bytes_max` is refused (431). Any request other than a GET or HEAD
// without a body is refused too, unless `open_below` is the start of its target.
[[nodiscard]] Result<std::optional<HttpHead>, HttpRefusal> parse_http_head(
    std::string_view bytes, std::size_t head_bytes_max,
    std::optional<std::string_view> open_below = {});

// Compares without regard to case, as field names and the words in most field values require.
[[nodiscard]] bool http_names_equal(std::string_view a, std::string_view b);
// Returns the value of the first field with this name, or null if there is none.
[[nodiscard]] const std::string* find_field(const std::vector<HttpField>& fields,
                                            std::string_view name);
enum class HttpCase : bool { kIgnored, kMatters };

// Returns whether a list such as "keep-alive, Upgrade" has the word (RFC 9110, section 5.6.1).
[[nodiscard]] bool list_has(std::string_view list, std::string_view word,
                            HttpCase letters = HttpCase::kIgnored);

// Parses the fields of a message whose first line was removed. Each line ends with CRLF.
[[nodiscard]] Result<std::vector<HttpField>, HttpRefusal> parse_http_fields(std::string_view lines);

[[nodiscard]] std::string_view reason_phrase(unsigned status);
[[nodiscard]] HttpResponse response_to(const HttpRefusal& refusal);

// Formats status line, headers and body. HEAD has `with_body` false but still gets the length.
[[nodiscard]] std::string format_http(const HttpResponse& response, bool with_body,
                                      bool keep_alive);

}  // namespace godwit::net
