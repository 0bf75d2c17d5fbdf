#include "broker/outbound/checks.h"

#include <algorithm>

namespace godwit::outbound {

bool is_word(std::string_view text, std::size_t size_max, std::string_view signs) {
  return !text.empty() && text.size() <= size_max && std::ranges::all_of(text, [&](char one) {
    return (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') || (one >= '0' && one <= '9') ||
           signs.find(one) != std::string_view::npos;
  });
}

bool is_valid_name(std::string_view name) { return is_word(name, 48, "_-"); }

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
