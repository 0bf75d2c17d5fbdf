#include "broker/login/acl.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"

namespace godwit::login {

namespace {

using access::Permission;
using nlohmann::json;
using AclFlaw = std::optional<std::string_view>;

// Replaces a placeholder of EMQX by Godwit's. Returns false if the level has an unknown one.
bool translate(access::PatternLevel& level) {
  constexpr std::string_view kDollar = "${$}";
  if (auto placeholder = access::placeholder_of_emqx(level.text)) {
    level = *std::move(placeholder);
  }
  for (auto at = level.text.find("${"); at != std::string::npos;
       at = level.text.find("${", at + 1)) {
    if (level.text.compare(at, kDollar.size(), kDollar) != 0) {
      return false;
    }
    level.text.erase(at + 1, kDollar.size() - 1);
  }
  return true;
}

AclFlaw add_topic(Permission rule, const json& topic, std::vector<Permission>& rules) {
  constexpr std::string_view kExact = "eq ";
  const std::string text = topic.is_string() ? topic.get<std::string>() : "";
  const bool is_exact = text.starts_with(kExact);
  auto pattern = access::parse_pattern(text.substr(is_exact ? kExact.size() : 0));
  if (!pattern) {
    return "has a topic that is no topic filter";
  }
  for (access::PatternLevel& level : *pattern) {
    if (is_exact ? level.is_placeholder() : !translate(level)) {
      return "has a placeholder that is unknown or no whole level";
    }
  }
  rule.pattern = std::move(*pattern);
  // No publish has a wildcard, and without one, `eq` only keeps the text as it is.
  rule.conditions.is_exact = is_exact && text.find_first_of("+#") != std::string::npos;
  rule.publish = rule.publish && !rule.conditions.is_exact;
  if (rule.publish || rule.subscribe) {
    rules.push_back(std::move(rule));
  }
  return std::nullopt;
}

AclFlaw add_topics(Permission rule, const json& action, const json& topics,
                   std::vector<Permission>& rules) {
  rule.publish = action == "publish" || action == "pub" || action == "all";
  rule.subscribe = action == "subscribe" || action == "sub" || action == "all";
  if (!topics.is_array()) {
    return "has a part that is no list of topics";
  }
  for (const json& topic : topics) {
    if (!rule.publish && !rule.subscribe) {
      return "has an action other than publish, subscribe or all";
    }
    if (const auto flaw = add_topic(rule, topic, rules)) {
      return flaw;
    }
  }
  return std::nullopt;
}

std::string word_of(const json& value) {
  return value.is_string() ? value.get<std::string>() : value.dump();
}

// This function and the next return the empty set for a value that they do not understand.
std::uint8_t qos_set_of(const json& value) {
  unsigned set = value.is_null() ? access::Conditions::kAnyQos : 0;
  for (const json& part : value) {  // The library takes a single value for a list of one.
    const std::string text = word_of(part);
    for (const std::string_view word : split(text, ',')) {
      const std::string_view qos = without_blanks(word);
      if (value.is_object() || (qos != "0" && qos != "1" && qos != "2")) {
        return 0;
      }
      set |= 1U << static_cast<unsigned>(qos.front() - '0');
    }
  }
  return static_cast<std::uint8_t>(set);
}

std::uint8_t retain_set_of(const json& value) {
  const std::string word = word_of(value);
  if (value.is_null() || word == "all") {
    return access::Conditions::kAnyRetain;
  }
  return word == "true" || word == "1" ? 0b10 : word == "false" || word == "0" ? 0b01 : 0;
}

AclFlaw add_entry(const json& entry, std::vector<Permission>& rules) {
  const auto has = [&](const char* name) { return entry.contains(name); };
  if (!has("permission") || !has("action") || has("topic") == has("topics") ||
      entry.size() != 3 + entry.count("qos") + entry.count("retain")) {
    return "has an entry whose parts are not exactly permission, action, and topic or topics, and "
           "perhaps qos and retain";
  }
  const Permission rule{.allow = entry["permission"] == "allow",
                        .conditions = {qos_set_of(entry.value("qos", json())),
                                       retain_set_of(entry.value("retain", json()))}};
  if (!rule.allow && entry["permission"] != "deny") {
    return "has a permission other than allow or deny";
  }
  if (rule.conditions.qos == 0 || rule.conditions.retain == 0) {
    return "has a qos other than 0, 1 and 2, or a retain other than true, false and all";
  }
  return add_topics(rule, entry["action"],
                    has("topics") ? entry["topics"] : json::array({entry["topic"]}), rules);
}

}  // namespace

AclFlaw add_acl(const json& acl, std::vector<Permission>& rules) {
  for (const auto& part : acl.items()) {
    if (const auto flaw = acl.is_array()
                              ? add_entry(part.value(), rules)
                              : add_topics({.allow = true}, part.key(), part.value(), rules)) {
      return flaw;
    }
  }
  // In the older form, EMQX denies whatever is not listed.
  return acl.is_array() ? std::nullopt
                        : add_topic({.publish = true, .subscribe = true}, "#", rules);
}

}  // namespace godwit::login
