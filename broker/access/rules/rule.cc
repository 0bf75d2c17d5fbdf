#include "broker/access/rules/rule.h"

#include <array>

namespace godwit::access {
namespace {

bool can_be_level(std::string_view name, std::size_t depth) {
  return !name.empty() && !(depth == 0 && name.starts_with('$')) && !has_topic_characters(name);
}

[[gnu::noinline]] bool resolve_attribute(const Permission& rule, std::size_t depth,
                                         const Grant& grant, ResolvedLevel& resolved) {
  const auto* attribute = grant.empty() ? nullptr : grant->attribute(rule.pattern[depth].text);
  if (attribute != nullptr && can_be_level(attribute->value, depth)) {
    resolved.text = attribute->value;
    return true;
  }
  resolved.kind = ResolvedLevel::Kind::kPlus;
  return !rule.allow;
}

std::string line_with(const Permission& rule, std::string_view who) {
  return std::string(rule.allow ? "allow" : "deny")
      .append(who)
      .append(!rule.subscribe ? " publish "
              : rule.publish  ? " any "
                              : " subscribe ")
      .append(text_of(rule.pattern));
}

}  // namespace

bool Rule::concerns(const Subject& subject) const {
  switch (who) {
    case Who::kUser:
      return !subject.principal.anonymous() && subject.principal.user_name == name;
    case Who::kClient:
      return subject.client_id == name;
    case Who::kRole:
      return !subject.principal.grant.empty() && subject.principal.grant->has_role(name);
    case Who::kAnonymous:
      return subject.principal.anonymous();
    case Who::kAuthenticated:
      return !subject.principal.anonymous();
    case Who::kEveryone:
      return true;
  }
  return false;
}

bool resolve(const Permission& rule, std::size_t depth, const Subject& subject,
             ResolvedLevel& resolved) {
  using Kind = PatternLevel::Kind;
  const PatternLevel& level = rule.pattern[depth];
  resolved = {ResolvedLevel::Kind::kLiteral, level.text};
  switch (level.kind) {
    case Kind::kLiteral:
      return true;
    case Kind::kPlus:
      resolved.kind = ResolvedLevel::Kind::kPlus;
      return true;
    case Kind::kHash:
      resolved.kind = ResolvedLevel::Kind::kHash;
      return true;
    case Kind::kClientId:
      resolved.text = subject.client_id;
      break;
    case Kind::kUserName:
      resolved.text = subject.principal.user_name;
      break;
    case Kind::kAttribute:
      return resolve_attribute(rule, depth, subject.principal.grant, resolved);
  }
  return can_be_level(resolved.text, depth);
}

bool matches(const Permission& rule, const Subject& subject, mqtt::TopicName topic) {
  mqtt::TopicLevels levels = topic.levels();
  std::string_view given;
  for (std::size_t depth = 0; depth < rule.pattern.size(); ++depth) {
    ResolvedLevel wanted;
    if (!resolve(rule, depth, subject, wanted)) {
      return false;
    }
    // MQTT-4.7.2-1
    if (depth == 0 && wanted.wildcard() && topic.begins_with_dollar()) {
      return false;
    }
    if (wanted.kind == ResolvedLevel::Kind::kHash) {
      return true;
    }
    if (!levels.next(given) || (!wanted.wildcard() && wanted.text != given)) {
      return false;
    }
  }
  return !levels.next(given);
}

std::string line_of(const Rule& rule) {
  constexpr std::array<std::string_view, 6> kWho{" user ",     " client ",       " role ",
                                                 " anonymous", " authenticated", " everyone"};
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
