#include "broker/login/acceptance.h"

#include <nlohmann/json.hpp>

#include "broker/login/claims.h"

namespace godwit::login {
namespace {

using nlohmann::json;

Result<void> read_superuser(const json& value, access::GrantTerms& terms) {
  const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
  terms.is_superuser = text == "true" || text == "1";
  if (!terms.is_superuser && !value.is_null() && text != "false" && text != "0" && !text.empty()) {
    return fail(Error{"is_superuser is neither true nor false"});
  }
  return {};
}

Result<void> read_attribute_object(const json& value, const std::string& source,
                                   access::GrantTerms& terms) {
  // PHP and Lua write an empty object as an empty list.
  if (!value.is_object() && !value.empty()) {
    return fail(Error{source + " is no object"});
  }
  for (const auto& one : value.items()) {
    if (!read_attribute(one.key(), one.value(), source, terms)) {
      return fail(Error{source + " has a value that is no text, integer or boolean"});
    }
  }
  return {};
}

Result<void> read_expire_at(const json& value, Answer& answer) {
  // A time in milliseconds is larger, and would never come.
  constexpr std::uint64_t kSecondsMax = kLastDateMilliseconds / 1'000;
  if (value.is_null()) {
    return {};
  }
  if (!value.is_number_unsigned() || value.get<std::uint64_t>() > kSecondsMax) {
    return fail(Error{"expire_at is no whole number of seconds since 1970"});
  }
  answer.ends_milliseconds_since_1970 = value.get<std::uint64_t>() * 1'000;
  return {};
}

}  // namespace

Answer accept_with(const json& fields, const std::string& attributes_field,
                   const std::string& user_name) {
  Answer answer{.outcome = Outcome::kAccepted, .user_name = user_name};
  const auto field = [&](const std::string& name) { return fields.value(name, json()); };
  for (const Result<void>& read :
       {read_roles(field("roles"), "roles", answer.terms),
        read_rules(field("acl"), "acl", answer.terms),
        read_superuser(field("is_superuser"), answer.terms),
        read_attribute_object(field(attributes_field), attributes_field, answer.terms),
        read_client_id(fields, answer.binding.client_id),
        read_expire_at(field("expire_at"), answer)}) {
    if (!read) {
      return {Outcome::kRefused, read.error().text};
    }
  }
  return answer;
}

}  // namespace godwit::login
