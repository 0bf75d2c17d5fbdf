#include "broker/http/message.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <utility>

#include "base/encoding/plain_text.h"

namespace godwit::http {
namespace {

constexpr std::string_view kLineEnd = "\r\n";
constexpr std::string_view kHeadEnd = "\r\n\r\n";

using Refused = std::optional<Refusal>;

Refusal bad_request(std::string_view what) { return {400, what}; }

// RFC 9110 section 5.6.2.
bool is_token(std::string_view text) {
  static constexpr std::string_view kOthers = "!#$%&'*+-.^_`|~";
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
    const bool letter_or_digit =
        (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
    return letter_or_digit || kOthers.contains(c);
  });
}

bool is_visible(char c) { return c > ' ' && c < 0x7F; }

// Rejects control characters other than tab, such as a lone CR or LF or a NUL.
bool is_field_value(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) {
    return c == '\t' || (static_cast<unsigned char>(c) >= ' ' && c != 0x7F);
  });
}

std::string_view take_line(std::string_view& lines) {
  const std::string_view line = lines.substr(0, lines.find(kLineEnd));
  lines.remove_prefix(std::min(lines.size(), line.size() + kLineEnd.size()));
  return line;
}

bool is_open(std::string_view target, std::optional<std::string_view> open_below) {
  return open_below && target.starts_with(*open_below);
}

// RFC 9112 section 3.2.2: a target may be a whole URL. Removes its start, and returns its host.
std::optional<std::string_view> take_authority(std::string_view& target) {
  const std::size_t mark = target.find("://");
  if (mark == std::string_view::npos || !(names_equal(target.substr(0, mark), "http") ||
                                          names_equal(target.substr(0, mark), "https"))) {
    return std::nullopt;
  }
  target.remove_prefix(mark + 3);
  const std::string_view authority = target.substr(0, target.find_first_of("/?"));
  target.remove_prefix(authority.size());
  return authority;
}

Refused take_request_line(std::string_view line, std::optional<std::string_view> open_below,
                          Head& head, std::optional<std::string_view>& authority) {
  const std::size_t first = line.find(' ');
  const std::size_t last = line.rfind(' ');
  if (first == std::string_view::npos || first == last) {
    return bad_request("bad request line");
  }
  const std::string_view method = line.substr(0, first);
  std::string_view target = line.substr(first + 1, last - first - 1);
  const std::string_view version = line.substr(last + 1);
  if (!is_token(method)) {
    return bad_request("bad method");
  }
  if (target.empty() || !std::all_of(target.begin(), target.end(), is_visible)) {
    return bad_request("bad target");
  }
  if (version.size() != 8 || !version.starts_with("HTTP/")) {
    return bad_request("bad version");
  }
  if (version != "HTTP/1.1" && version != "HTTP/1.0") {
    return Refusal{505, "only HTTP/1.1 is spoken"};
  }
  authority = target.front() == '/' ? std::nullopt : take_authority(target);
  head.request.target = authority && !target.starts_with('/') ? "/" : "";
  head.request.target += target;
  if (method != "GET" && method != "HEAD" && !is_open(head.request.target, open_below)) {
    return Refusal{405, "only GET and HEAD are served"};
  }
  if (head.request.target.front() != '/' ||
      (authority && (authority->empty() || authority->contains('@')))) {
    return bad_request("bad target");
  }
  head.request.method = method;
  head.version_1_0 = version == "HTTP/1.0";
  head.keep_alive = !head.version_1_0;
  return std::nullopt;
}

// Returns nothing for a text that is no number, and SIZE_MAX for a number that is too large.
std::optional<std::size_t> length_in(std::string_view digits) {
  std::size_t length = SIZE_MAX;
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), length);
  return end == digits.end() && !digits.empty() ? std::optional(length) : std::nullopt;
}

// Checks and applies the fields that describe the message itself.
Refused judge_fields(Head& head, bool takes_body) {
  unsigned hosts = 0;
  unsigned lengths = 0;
  for (const auto& [name, value] : head.request.fields) {
    if (names_equal(name, "Host")) {
      ++hosts;
    } else if (const bool is_length = names_equal(name, "Content-Length");
               is_length || names_equal(name, "Transfer-Encoding")) {
      head.body_bytes = is_length ? length_in(value) : std::nullopt;
      if (!takes_body && head.body_bytes != 0U) {
        return bad_request("a body is not expected");
      }
      // RFC 9112 section 6.3: a proxy might take another end of the body than this server.
      if (takes_body && (++lengths > 1 || (is_length && !head.body_bytes))) {
        return bad_request("the length of the body is not clear");
      }
    } else if (names_equal(name, "Connection")) {
      head.keep_alive = !list_has(value, "close") &&
                        (head.keep_alive || (head.version_1_0 && list_has(value, "keep-alive")));
    }
  }
  // RFC 9112 section 3.2.
  if (hosts > 1 || (hosts == 0 && !head.version_1_0)) {
    return bad_request("exactly one Host is expected");
  }
  return std::nullopt;
}

}  // namespace

std::string_view Request::field(std::string_view name) const {
  const std::string* value = find_field(fields, name);
  return value == nullptr ? std::string_view() : *value;
}

bool Head::has_readable_body() const {
  return body_bytes || (!version_1_0 && names_equal(request.field("Transfer-Encoding"), "chunked"));
}

bool Head::expects_continue() const {
  return !version_1_0 && list_has(request.field("Expect"), "100-continue");
}

Result<std::optional<Head>, Refusal> parse_head(std::string_view bytes, std::size_t head_bytes_max,
                                                std::optional<std::string_view> open_below) {
  // A client of MQTT or TLS would wait in vain for the end of a head.
  if (!bytes.empty() && !is_token(bytes.substr(0, 1))) {
    return fail(bad_request("HTTP is expected here"));
  }
  const std::size_t end = bytes.substr(0, head_bytes_max).find(kHeadEnd);
  if (end == std::string_view::npos) {
    if (bytes.size() >= head_bytes_max) {
      return fail(Refusal{431, "the header is too large"});
    }
    return std::optional<Head>();
  }
  std::string_view lines = bytes.substr(0, end + kLineEnd.size());
  Head head;
  head.size = end + kHeadEnd.size();
  std::optional<std::string_view> authority;
  if (const Refused refused = take_request_line(take_line(lines), open_below, head, authority)) {
    return fail(*refused);
  }
  auto fields = parse_fields(lines);
  if (!fields) {
    return fail(fields.error());
  }
  head.request.fields = std::move(*fields);
  if (const Refused refused = judge_fields(head, is_open(head.request.target, open_below))) {
    return fail(*refused);
  }
  if (authority) {  // It takes the place of the field Host, and the first field with a name counts.
    head.request.fields.insert(head.request.fields.begin(), {"Host", std::string(*authority)});
  }
  return std::optional<Head>(std::move(head));
}

Result<std::vector<Field>, Refusal> parse_fields(std::string_view lines) {
  constexpr std::size_t kUsualFields = 8;
  std::vector<Field> fields;
  fields.reserve(kUsualFields);
  while (!lines.empty()) {
    const std::string_view line = take_line(lines);
    const std::size_t colon = line.find(':');
    // A name that begins with a blank would be a folded line, which RFC 9112 forbids.
    if (colon == std::string_view::npos || !is_token(line.substr(0, colon))) {
      return fail(bad_request("bad header"));
    }
    const std::string_view value = without_blanks(line.substr(colon + 1));
    if (!is_field_value(value)) {
      return fail(bad_request("bad header"));
    }
    fields.push_back({std::string(line.substr(0, colon)), std::string(value)});
  }
  return fields;
}

const std::string* find_field(const std::vector<Field>& fields, std::string_view name) {
  const auto found = std::find_if(fields.begin(), fields.end(), [&](const Field& field) {
    return names_equal(field.name, name);
  });
  return found == fields.end() ? nullptr : &found->value;
}

bool list_has(std::string_view list, std::string_view word, Case letters) {
  while (!list.empty()) {
    const std::size_t comma = list.find(',');
    const std::string_view one = without_blanks(list.substr(0, comma));
    if (letters == Case::kMatters ? one == word : names_equal(one, word)) {
      return true;
    }
    if (comma == std::string_view::npos) {
      break;
    }
    list.remove_prefix(comma + 1);
  }
  return false;
}

}  // namespace godwit::http
