#include "broker/outbound/checks.h"

#include <algorithm>

#include "base/encoding/plain_text.h"

namespace godwit::outbound {

bool is_word(std::string_view text, std::size_t size_max, std::string_view signs) {
  return !text.empty() && text.size() <= size_max && std::ranges::all_of(text, [&](char one) {
    return (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') || (one >= '0' && one <= '9') ||
           signs.contains(one);
  });
}

bool is_valid_name(std::string_view name) { return is_word(name, 48, "_-"); }

std::string_view why_no_header(std::string_view line) {
  constexpr std::string_view kOurs[] = {
      "connection", "content-length",    "content-type", "expect", "host",
      "te",         "transfer-encoding", "upgrade"};
  const std::size_t colon = line.find(':');
  const std::string name = in_lower_case(line.substr(0, colon));
  if (colon == std::string_view::npos || !is_word(name, 255, "!#$%&'*+-.^_`|~") ||
      line.find_first_not_of(' ', colon + 1) == std::string_view::npos ||
      std::ranges::any_of(line, [](unsigned char one) { return one < ' ' || one > '~'; })) {
    return "must be NAME: VALUE, in printable ASCII";
  }
  return std::ranges::count(kOurs, name) > 0 || name.starts_with("godwit-") ||
                 name.starts_with("webhook-")
             ? "names a header that Godwit sets itself; Content-Type comes from content_type"
             : "";
}

std::optional<Flaw> flaw_of_database_query(std::string_view query) {
  constexpr std::string_view kKey = "sslmode=";
  constexpr std::string_view kModes[] = {"disable", "allow",     "prefer",
                                         "require", "verify-ca", "verify-full"};
  if (query.empty() ||
      (query.starts_with(kKey) && std::ranges::count(kModes, query.substr(kKey.size())) > 0)) {
    return std::nullopt;
  }
  return Flaw{"url",
              "may have only ?sslmode= with one of disable, allow, prefer, require, verify-ca, "
              "verify-full"};
}

}  // namespace godwit::outbound
