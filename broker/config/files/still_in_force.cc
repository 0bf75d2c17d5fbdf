#include "broker/config/files/still_in_force.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

#include "broker/access/lines.h"
#include "broker/config/changes.h"

namespace godwit::config {
namespace {

// Returns an empty text if there are no names.
std::string phrase_about(std::string_view what, std::span<const std::string> names) {
  constexpr std::size_t kNamesMax = 20;
  if (names.empty()) {
    return {};
  }
  const auto shown = names.first(std::min(names.size(), kNamesMax));
  const std::size_t more = names.size() - shown.size();
  return fmt::format("{}: {}{}", what, fmt::join(shown, ", "),
                     more > 0 ? fmt::format(" and {} more", more) : "");
}

std::string tokens_in_force(const admin::Tokens& running, const HttpConfig& config) {
  const auto next = load_tokens(config);
  return next ? phrase_about("the removed, replaced or demoted tokens", running.revoked_by(*next))
              : phrase_about("all earlier tokens", running.revoked_by({}));
}

std::string logins_in_force(const access::PasswordFile& running, AccessConfig config) {
  config.rules_file.clear();
  const auto next = load_access(config);
  std::vector<std::string> names;
  for (const auto& [name, hash] : running.hashes()) {
    const std::string* wanted = next ? next->users.find(name) : nullptr;
    if (!running.is_second_name(name) && (wanted == nullptr || *wanted != hash)) {
      names.push_back(name);
    }
  }
  return phrase_about(next ? "the removed or replaced passwords and tokens of the users"
                           : "all earlier passwords and tokens of the users",
                      names);
}

std::set<std::string_view> rule_lines_of(std::string_view text) {
  std::set<std::string_view> all;
  access::Lines lines(text);
  for (std::string_view line; lines.next(line);) {
    if (const auto rule = without_blanks(line); !rule.empty() && !rule.starts_with('#')) {
      all.insert(rule);
    }
  }
  return all;
}

std::string rules_in_force(const std::optional<std::string>& running, const std::string& file) {
  AccessConfig config;
  config.rules_file = file;
  const auto next = load_access(config);
  if (!running || (next && next->rules == running)) {
    return {};
  }
  std::vector<std::string> removed;
  if (next && next->rules) {
    const std::set<std::string_view> wanted = rule_lines_of(*next->rules);
    for (const std::string_view rule : rule_lines_of(*running)) {
      if (!wanted.contains(rule)) {
        removed.emplace_back(rule);
      }
    }
  }
  return removed.empty() ? "all earlier rules"
                         : phrase_about("all earlier rules, with the removed ones", removed);
}

std::string options_in_force(const Config& running, const Config& wanted) {
  std::vector<std::string> values;
  for (const OptionChange& change : compare_configs(running, wanted).reloadable) {
    values.push_back(change.name + " = " + change.before);
  }
  return phrase_about("the earlier options", values);
}

}  // namespace

std::vector<std::string> still_in_force(const InForce& running, const Config* wanted) {
  const Config& next = wanted != nullptr ? *wanted : running.config;
  std::vector<std::string> phrases{
      tokens_in_force(running.tokens, next.http), logins_in_force(running.users, next.access),
      rules_in_force(running.rules, next.access.rules_file),
      running.config.access.authenticators.empty() ? "" : "the earlier keys of the authenticators",
      wanted != nullptr ? options_in_force(running.config, next) : "all earlier options"};
  std::erase(phrases, "");
  return phrases;
}

}  // namespace godwit::config
