// Parses the heads of HTTP/1.1 requests. What the administration, the HTTP door and WebSocket do
// not need of RFC 9112 is refused with a status, and the connection then ends.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace godwit::http {

struct Field {
  std::string name;   // Name as received; compare it with names_equal.
  std::string value;  // Value without surrounding whitespace.
};

struct Request {
  std::string method;  // Such as "GET".
  std::string target;  // "/metrics?x=1": begins with a slash, printable ASCII.
  std::vector<Field> fields = {};
  std::string body = {};

  // Returns the value of the first field with this name, or an empty text.
  [[nodiscard]] std::string_view field(std::string_view name) const;
};

struct Response {
  unsigned status = 200;
  std::string content_type;
  std::string body;
  std::vector<Field> fields = {};  // Further fields, with values that the broker has made.
};

// Both servers say this of a head without a readable body.
inline constexpr const char* kUnreadableBody =
    "The only Transfer-Encoding is `chunked`, in HTTP/1.1.";

// The head of one request.
struct Head {
  Request request;
  bool version_1_0 = false;
  bool keep_alive = true;                     // The client wants to keep the connection open.
  std::size_t size = 0;                       // Length in bytes, including the empty line.
  std::optional<std::size_t> body_bytes = 0;  // It is empty if there is a Transfer-Encoding.

  [[nodiscard]] bool has_readable_body() const;  // The only known coding is `chunked`.
  [[nodiscard]] bool expects_continue() const;
};

// The reason why a request is refused.
struct Refusal {
  unsigned status;
  std::string_view what;  // A literal.

  [[nodiscard]] std::string sentence() const {
    return "The request is refused: " + std::string(what) + '.';
  }
};

// Parses the head at the start of `bytes`. Returns nothing while the head is incomplete. A head
// that does not end within `head_bytes_max` is refused (431). Any request other than a GET or HEAD
// without a body is refused too, unless `open_below` is the start of its target.
[[nodiscard]] Result<std::optional<Head>, Refusal> parse_head(
    std::string_view bytes, std::size_t head_bytes_max,
    std::optional<std::string_view> open_below = {});

// Compares without regard to case, as field names and the words in most field values require.
// It is inline, because most calls end at the sizes.
[[nodiscard]] inline bool names_equal(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  return a.size() == b.size() && std::equal(a.begin(), a.end(), b.begin(), [&](char x, char y) {
           return x == y || lower(x) == lower(y);
         });
}
// Returns the value of the first field with this name, or null if there is none.
[[nodiscard]] const std::string* find_field(const std::vector<Field>& fields,
                                            std::string_view name);
enum class Case : bool { kIgnored, kMatters };

// Returns whether a list such as "keep-alive, Upgrade" has the word (RFC 9110, section 5.6.1).
[[nodiscard]] bool list_has(std::string_view list, std::string_view word,
                            Case letters = Case::kIgnored);

// Parses the fields of a message whose first line was removed. Each line ends with CRLF.
[[nodiscard]] Result<std::vector<Field>, Refusal> parse_fields(std::string_view lines);

}  // namespace godwit::http
