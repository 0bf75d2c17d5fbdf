#include "broker/access/rules/rule.h"

#include <array>

namespace godwit::access {
namespace {

std::string conditions_text(const Conditions& conditions) {
  std::string text;
  for (unsigned qos = 0; qos <= 2 && conditions.qos != Conditions::kAnyQos; ++qos) {
    if ((conditions.qos >> qos & 1) != 0) {
      text.append(text.empty() ? " at QoS " : " or ").append(std::to_string(qos));
    }
  }
  if (conditions.retain != Conditions::kAnyRetain) {
    text += conditions.retain == 1 ? " unless retained" : " if retained";
  }
  return text;
}

std::string line_with(const Permission& rule, std::string_view who) {
  const std::string_view reading = rule.conditions.is_exact ? " filter " : " subscribe ";
  return std::string(rule.allow ? "allow" : "deny")
      .append(who)
      .append(!rule.subscribe ? " publish "
              : rule.publish  ? " any "
                              : reading)
      .append(text_of(rule.pattern))
      .append(conditions_text(rule.conditions));
}

}  // namespace

std::string line_of(const Rule& rule) {
  constexpr std::array<std::string_view, 7> kWho{
      " user ", " client ", " role ", " anonymous", " authenticated", " everyone", " tenant "};
  return line_with(rule, std::string(kWho.at(static_cast<std::size_t>(rule.who))) + rule.name);
}

std::string line_of(const Permission& rule) { return line_with(rule, ""); }

std::vector<std::string> sources_of(const Rule& rule, const Grant& grant) {
  std::vector<std::string> sources;
  if (grant.empty()) {
    return sources;
  }
  if (rule.who == Rule::Who::kRole) {
    sources.push_back(grant->roles_source);
  }
  for (const PatternLevel& level : rule.pattern) {
    const auto* attribute = grant->attribute(level.text);
    if (level.kind == PatternLevel::Kind::kAttribute && attribute != nullptr) {
      sources.push_back(attribute->source);
    }
  }
  return sources;
}

}  // namespace godwit::access
