#include "broker/access/grant.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "broker/mqtt/text/utf8.h"

namespace godwit::access {
namespace {

// A grant is a series of fields. Each has one of these tags, a text, and a zero byte.
constexpr char kAuthenticatorTag = 'A';
constexpr char kRoleTag = 'r';
constexpr char kRolesSourceTag = 'R';
constexpr char kAttributeTag = 'n';  // The attribute's value and source follow.
constexpr char kValueTag = 'v';
constexpr char kValueSourceTag = 'V';
constexpr char kRulesSourceTag = 'P';
constexpr char kSuperuserTag = 'S';
constexpr char kBindingTag = 'C';
constexpr char kConditionsTag = 'c';  // It follows its rule, and has a digit for each condition.
// The tag of a rule is this digit, plus 4 for allow, 2 for publish and 1 for subscribe.
constexpr char kRuleTag = '0';

// Returns nothing if a text is no MQTT string. Those have no zero byte.
std::optional<std::string> encode_terms(const GrantTerms& terms) {
  std::string bytes;
  bool is_text = true;
  const auto add = [&](int tag, std::string_view text) {
    is_text = is_text && !mqtt::find_invalid_utf8(text);
    if (!text.empty()) {
      bytes.append(1, static_cast<char>(tag)).append(text).push_back('\0');
    }
  };
  add(kAuthenticatorTag, terms.authenticator);
  add(kRolesSourceTag, terms.roles_source);
  for (const std::string& role : terms.roles) {
    add(kRoleTag, role);
  }
  for (const GrantTerms::Attribute& attribute : terms.attributes) {
    add(kAttributeTag, attribute.name);
    add(kValueTag, attribute.value);
    add(kValueSourceTag, attribute.source);
  }
  add(kRulesSourceTag, terms.rules_source);
  for (const Permission& rule : terms.rules) {
    add(kRuleTag + (rule.allow ? 4 : 0) + (rule.publish ? 2 : 0) + (rule.subscribe ? 1 : 0),
        text_of(rule.pattern));
    if (const Conditions& its = rule.conditions; its != Conditions()) {
      add(kConditionsTag,
          std::to_string(its.qos) + std::to_string(its.retain) + (its.is_exact ? '1' : '0'));
    }
  }
  add(kSuperuserTag, terms.is_superuser ? "1" : "");
  add(kBindingTag, terms.binds_client_id ? "1" : "");
  return is_text ? std::optional(std::move(bytes)) : std::nullopt;
}

// Skips a field that it cannot read. The caller notices that, because it encodes the terms again.
void decode_field(char tag, std::string_view text, GrantTerms& terms) {
  if (tag == kAuthenticatorTag) {
    terms.authenticator = text;
  } else if (tag == kRolesSourceTag) {
    terms.roles_source = text;
  } else if (tag == kRoleTag) {
    terms.roles.emplace_back(text);
  } else if (tag == kAttributeTag) {
    terms.attributes.push_back({std::string(text), {}});
  } else if (tag == kValueTag && !terms.attributes.empty()) {
    terms.attributes.back().value = text;
  } else if (tag == kValueSourceTag && !terms.attributes.empty()) {
    terms.attributes.back().source = text;
  } else if (tag == kRulesSourceTag) {
    terms.rules_source = text;
  } else if (tag == kSuperuserTag) {
    terms.is_superuser = true;
  } else if (tag == kBindingTag) {
    terms.binds_client_id = true;
  } else if (tag == kConditionsTag && text.size() == 3 && !terms.rules.empty()) {
    terms.rules.back().conditions = {static_cast<std::uint8_t>(text[0] & Conditions::kAnyQos),
                                     static_cast<std::uint8_t>(text[1] & Conditions::kAnyRetain),
                                     text[2] == '1'};
  } else if (auto pattern = parse_pattern(text)) {
    const auto bits = static_cast<unsigned>(tag - kRuleTag);
    terms.rules.push_back(
        {(bits & 4U) != 0, (bits & 2U) != 0, (bits & 1U) != 0, std::move(*pattern)});
  }
}

std::optional<std::string> flaw_of(const GrantTerms& terms) {
  for (const auto& [count, most, name] :
       {std::tuple(terms.roles.size(), kGrantRolesMax, " roles"),
        std::tuple(terms.attributes.size(), kGrantAttributesMax, " attributes"),
        std::tuple(terms.rules.size(), kGrantRulesMax, " rules")}) {
    if (count > most) {
      return "has more than " + std::to_string(most) + name;
    }
  }
  if (terms.authenticator.empty() || (!terms.rules.empty() && terms.rules_source.empty())) {
    return "does not name its source";
  }
  for (const GrantTerms::Attribute& attribute : terms.attributes) {
    if (!is_attribute_name(attribute.name) || terms.attribute(attribute.name) != &attribute) {
      return "has an attribute whose name is invalid or repeated";
    }
  }
  if (std::ranges::any_of(terms.rules, has_stray_placeholder, &Permission::pattern)) {
    return "has a rule with a placeholder that is no whole level";
  }
  return std::nullopt;
}

}  // namespace

bool GrantTerms::has_role(std::string_view role) const {
  return std::binary_search(roles.begin(), roles.end(), role);
}

const GrantTerms::Attribute* GrantTerms::attribute(std::string_view name) const {
  const auto found = std::ranges::find(attributes, name, &Attribute::name);
  return found == attributes.end() ? nullptr : &*found;
}

Result<Grant> Grant::make(GrantTerms terms) {
  if (const auto flaw = flaw_of(terms)) {
    return fail(Error{"the grant " + *flaw});
  }
  std::erase(terms.roles, "");
  std::ranges::sort(terms.roles);
  std::optional<std::string> bytes = encode_terms(terms);
  if (!bytes) {
    return fail(Error{"the grant has a text that is not UTF-8, or contains U+0000"});
  }
  if (bytes->size() > kGrantBytesMax) {
    return fail(Error{"the grant has more than " + std::to_string(kGrantBytesMax) + " bytes"});
  }
  return Grant(new Body{std::move(terms), std::move(*bytes)});
}

Grant Grant::decode(std::string_view bytes) {
  if (bytes.empty()) {
    return {};
  }
  GrantTerms terms;
  for (std::string_view rest = bytes.substr(0, kGrantBytesMax); !rest.empty();) {
    const std::string_view field = rest.substr(0, rest.find('\0', 1));
    decode_field(field.front(), field.substr(1), terms);
    rest.remove_prefix(std::min(rest.size(), field.size() + 1));
  }
  if (auto made = make(std::move(terms)); made && made->encoded() == bytes) {
    return *std::move(made);
  }
  return Grant(new Body{
      {.authenticator = "unknown", .rules_source = "unreadable"}, std::string(bytes), true});
}

bool Grant::is_extended() const {
  constexpr std::size_t kFormerEntriesMax = 32;
  constexpr std::size_t kFormerBytesMax = 8'192;
  const GrantTerms& terms = body_->terms;
  const auto has_conditions = [](const Permission& rule) {
    return rule.conditions != Conditions();
  };
  return std::max(terms.roles.size(), terms.rules.size()) > kFormerEntriesMax ||
         encoded().size() > kFormerBytesMax || terms.binds_client_id ||
         std::ranges::any_of(terms.rules, has_conditions);
}

void Grant::release() {
  if (body_->holders.fetch_sub(1, std::memory_order_acq_rel) == 1) {
    delete body_;
  }
}

Grant SharedGrants::share(Grant grant) {
  if (grant.empty()) {
    return grant;
  }
  if (grants_.size() >= sweep_at_) {
    std::erase_if(grants_, [](const auto& entry) { return entry.second.body_->holders == 1; });
    sweep_at_ = std::max(kSweepMin, 2 * grants_.size());
  }
  return grants_.try_emplace(grant.encoded(), grant).first->second;
}

Grant SharedGrants::decode(std::string_view bytes) {
  const auto found = grants_.find(bytes);
  return found != grants_.end() ? found->second : share(Grant::decode(bytes));
}

}  // namespace godwit::access
