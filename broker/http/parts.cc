#include "broker/http/parts.h"

#include <algorithm>
#include <cstdlib>

#include "base/encoding/percent.h"
#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"
#include "broker/http/message.h"

namespace godwit::http {

Query query_in(std::string_view target) {
  Query pairs;
  target.remove_prefix(std::min(path_in(target).size() + 1, target.size()));
  for (const std::string_view pair : split(target, '&')) {
    if (const std::string_view name = pair.substr(0, pair.find('=')); !pair.empty()) {
      pairs.emplace_back(name, pair.substr(std::min(name.size() + 1, pair.size())));
    }
  }
  return pairs;
}

std::optional<std::string> query_decoded(std::string_view raw, bool is_filter) {
  std::string text(raw);
  for (std::size_t at = 0; at < raw.size(); ++at) {
    const bool is_level =
        (at == 0 || raw[at - 1] == '/') && (at + 1 == raw.size() || raw[at + 1] == '/');
    if (raw[at] == '+' && !(is_filter && is_level)) {
      text[at] = ' ';
    }
  }
  return percent_decoded(text);
}

std::optional<bool> flag_in(std::string_view text) {
  const auto is_one_of = [&](std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, [&](std::string_view one) { return names_equal(one, text); });
  };
  if (is_one_of({"true", "1", "yes", "on"})) {
    return true;
  }
  return is_one_of({"false", "0", "no", "off"}) ? std::optional(false) : std::nullopt;
}

std::optional<std::string_view> credentials_in(std::string_view authorization,
                                               std::string_view scheme) {
  return names_equal(authorization.substr(0, authorization.find(' ')), scheme)
             ? std::optional(without_blanks(authorization.substr(scheme.size())))
             : std::nullopt;
}

double weight_of(std::string_view type, std::string_view accept) {
  double highest = 0;
  for (const std::string_view given : split(accept, ',')) {
    const std::string range = in_lower_case(given);
    if (without_blanks(std::string_view(range).substr(0, range.find(';'))) == type) {
      const std::size_t weight = range.find("q=");
      highest = std::max(highest, weight == std::string::npos
                                      ? 1
                                      : std::strtod(range.c_str() + weight + 2, nullptr));
    }
  }
  return highest;
}

}  // namespace godwit::http
