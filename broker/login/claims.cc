#include "broker/login/claims.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace godwit::login {
namespace {

using nlohmann::json;

auto flawed(std::string_view source, std::string_view flaw) {
  return fail(Error{std::string(source).append(" ").append(flaw)});
}

// Replaces a placeholder of EMQX by Godwit's. Returns false if the level has an unknown one.
bool translate(access::PatternLevel& level) {
  using Level = access::PatternLevel::Kind;
  constexpr std::string_view kAttribute = "${client_attrs.";
  const std::string text = level.text;
  if (text == "${clientid}" || text == "${username}") {
    level = {text == "${clientid}" ? Level::kClientId : Level::kUserName, {}};
    return true;
  }
  if (text.starts_with(kAttribute) && text.ends_with('}')) {
    level = {Level::kAttribute,
             text.substr(kAttribute.size(), text.size() - kAttribute.size() - 1)};
    return access::is_attribute_name(level.text);
  }
  return text.find("${") == std::string::npos;
}

// Returns the flaw of the rule, or nothing if it was added.
std::optional<std::string_view> add_rule(bool allow, const json& action, const json& topic,
                                         access::GrantTerms& terms) {
  access::Permission rule{.allow = allow,
                          .publish = action == "publish" || action == "pub" || action == "all",
                          .subscribe = action == "subscribe" || action == "sub" || action == "all"};
  if (!rule.publish && !rule.subscribe) {
    return "has an action other than publish, subscribe or all";
  }
  const std::string text = topic.is_string() ? topic.get<std::string>() : "";
  if (text.starts_with("eq ")) {
    return "has a topic with eq, which is not supported";
  }
  auto pattern = access::parse_pattern(text);
  if (!pattern) {
    return "has a topic that is no topic filter";
  }
  for (access::PatternLevel& level : *pattern) {
    if (!translate(level)) {
      return "has a placeholder that is unknown or no whole level";
    }
  }
  rule.pattern = std::move(*pattern);
  terms.rules.push_back(std::move(rule));
  return std::nullopt;
}

std::optional<std::string_view> add_listed_rules(const json& list, access::GrantTerms& terms) {
  for (const json& entry : list) {
    if (entry.size() != 3 || !entry.contains("permission") || !entry.contains("action") ||
        !entry.contains("topic")) {
      return "has an entry whose parts are not exactly permission, action and topic (qos and "
             "retain are not supported)";
    }
    const bool allow = entry["permission"] == "allow";
    if (!allow && entry["permission"] != "deny") {
      return "has a permission other than allow or deny";
    }
    if (const auto flaw = add_rule(allow, entry["action"], entry["topic"], terms)) {
      return flaw;
    }
  }
  return std::nullopt;
}

// In this older form, EMQX denies whatever is not listed.
std::optional<std::string_view> add_topic_lists(const json& lists, access::GrantTerms& terms) {
  for (const auto& list : lists.items()) {
    if (!list.value().is_array()) {
      return "has a part that is no list of topics";
    }
    for (const json& topic : list.value()) {
      if (const auto flaw = add_rule(true, list.key(), topic, terms)) {
        return flaw;
      }
    }
  }
  return add_rule(false, "all", "#", terms);
}

// Checks a text before it becomes a tree, in time proportional to its size.
class ShapeCheck final : public json::json_sax_t {
 public:
  bool start_object(std::size_t /*size*/) override { return enter(); }
  bool start_array(std::size_t /*size*/) override { return enter(); }
  bool end_object() override { return leave(); }
  bool end_array() override { return leave(); }
  bool key(string_t& name) override { return names_.back().insert(name).second; }
  bool null() override { return true; }
  bool boolean(bool /*value*/) override { return true; }
  bool number_integer(number_integer_t /*value*/) override { return true; }
  bool number_unsigned(number_unsigned_t /*value*/) override { return true; }
  bool number_float(number_float_t /*value*/, const string_t& /*text*/) override { return true; }
  bool string(string_t& /*value*/) override { return true; }
  bool binary(binary_t& /*value*/) override { return false; }
  bool parse_error(std::size_t /*position*/, const std::string& /*token*/,
                   const json::exception& /*error*/) override {
    return false;
  }

 private:
  static constexpr std::size_t kDepthMax = 32;

  bool enter() {
    names_.emplace_back();
    return names_.size() <= kDepthMax;
  }
  bool leave() {
    names_.pop_back();
    return true;
  }

  std::vector<std::set<std::string>> names_;
};

}  // namespace

Result<json> parse_json(std::string_view text) {
  // The library takes a zero byte for the end of the text.
  if (ShapeCheck check;
      text.find('\0') != std::string_view::npos || !json::sax_parse(text, &check)) {
    return fail(Error{"the JSON is malformed, repeats a name, or is nested too deeply"});
  }
  return Result<json>(tl::in_place, json::parse(text, nullptr, false));
}

Result<void> read_roles(const json& value, std::string_view source, access::GrantTerms& terms) {
  terms.roles_source = source;
  if (value.is_string()) {
    for (std::string_view rest = value.get_ref<const std::string&>(); !rest.empty();) {
      terms.roles.emplace_back(rest.substr(0, rest.find(' ')));
      rest.remove_prefix(std::min(rest.size(), terms.roles.back().size() + 1));
    }
    std::erase(terms.roles, "");
  } else if (value.is_array() && std::ranges::all_of(value, &json::is_string)) {
    value.get_to(terms.roles);
  } else if (!value.is_null()) {
    return flawed(source, "is neither a text nor a list of texts");
  }
  return {};
}

Result<void> read_attribute(std::string_view name, const json& value, std::string_view source,
                            access::GrantTerms& terms) {
  if (value.is_string() || value.is_number_integer() || value.is_boolean()) {
    terms.attributes.push_back({std::string(name),
                                value.is_string() ? value.get<std::string>() : value.dump(),
                                std::string(source)});
  } else if (!value.is_null()) {
    return flawed(source, "is no text, integer or boolean");
  }
  return {};
}

Result<void> read_rules(const json& value, std::string_view source, access::GrantTerms& terms) {
  if (value.is_null()) {
    return {};
  }
  if (!value.is_structured()) {
    return flawed(source, "is no list of rules");
  }
  terms.rules_source = source;
  const auto flaw =
      value.is_array() ? add_listed_rules(value, terms) : add_topic_lists(value, terms);
  return flaw ? flawed(source, *flaw) : Result<void>();
}

}  // namespace godwit::login
