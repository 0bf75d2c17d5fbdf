#include "broker/login/claims.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/login/acl.h"

namespace godwit::login {
namespace {

using nlohmann::json;

auto flawed(std::string_view source, std::string_view flaw) {
  return fail(Error{std::string(source).append(" ").append(flaw)});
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
  if (ShapeCheck check; text.contains('\0') || !json::sax_parse(text, &check)) {
    return fail(Error{"the JSON is malformed, repeats a name, or is nested too deeply"});
  }
  return Result<json>(std::in_place, json::parse(text, nullptr, false));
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
  const auto flaw = add_acl(value, terms.rules);
  return flaw ? flawed(source, *flaw) : Result<void>();
}

Result<void> read_client_id(const json& fields, std::string& client_id) {
  constexpr const char* kName = "clientid_override";
  const json value = fields.value(kName, json());
  client_id = value.is_string() ? value.get<std::string>() : "";
  return value.is_string() || value.is_null() ? Result<void>() : flawed(kName, "is no text");
}

}  // namespace godwit::login
