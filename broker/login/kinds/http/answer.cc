#include "broker/login/kinds/http/answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/encoding/percent.h"
#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"
#include "broker/login/acceptance.h"
#include "broker/login/claims.h"

namespace godwit::http_login {
namespace {

using login::Outcome;
using nlohmann::json;

// Returns null if the form is malformed or repeats a name.
json fields_of_form(std::string text) {
  text.erase(text.find_last_not_of("\r\n") + 1);
  std::ranges::replace(text, '+', ' ');
  json fields = json::object();
  for (const std::string_view pair : split(text, '&')) {
    const std::size_t equals = pair.find('=');
    const auto name = percent_decoded(pair.substr(0, equals));
    const auto value = percent_decoded(pair.substr(equals + 1));
    // A name such as acl[0][topic] would be skipped, which could widen rights.
    if (equals == std::string_view::npos || !name || !value || fields.contains(*name) ||
        name->contains('[')) {
      return nullptr;
    }
    fields[*name] = *name == "expire_at" ? login::parse_json(*value).value_or("") : json(*value);
  }
  return fields;
}

json fields_of(const fetch::Response& response) {
  if (response.content_type.starts_with("application/x-www-form-urlencoded")) {
    return fields_of_form(response.body);
  }
  return login::parse_json(response.body).value_or(nullptr);
}

bool sounds_like_refusal(const std::string& text) {
  constexpr std::string_view kSigns[] = {"deny",   "denied", "false",   "err",    "fail",
                                         "unauth", "forbid", "invalid", "reject", "refus",
                                         "wrong",  "not ",   "ignore",  "\"no\""};
  const std::string lower = in_lower_case(text);
  return std::ranges::any_of(kSigns, [&](std::string_view sign) { return lower.contains(sign); });
}

// Gives the answer of a service for EMQX 4 its result. Its status decides; the look at the body
// only catches the usual words of refusal, broken JSON and a proxy's page.
void complete_bare_answer(const std::string& body, json& fields) {
  if (fields.is_object()) {
    json unknown = fields;
    for (const char* name : {"roles", "acl", "is_superuser", "client_attrs", "clientid_override"}) {
      unknown.erase(name);
    }
    fields.emplace("result",
                   sounds_like_refusal(unknown.dump(-1, ' ', false, json::error_handler_t::replace))
                       ? ""
                       : "allow");
  } else if (body.find_first_of("{[<=") == std::string::npos) {
    std::string word = in_lower_case(body);
    std::erase_if(word, [](char one) { return one <= ' ' || one == '"'; });
    const bool denies = word == "0" || word == "no" || sounds_like_refusal(body);
    fields = {{"result", word == "ignore" ? word : denies ? "deny" : "allow"}};
  }
}

login::Answer answer_of_status(long status, const login::Definition& definition) {
  const std::string cause = fmt::format("the service answers with the status {}", status);
  if (status == 401 && !definition.token_file.empty()) {
    return {Outcome::kUnavailable, cause + "; check token_file"};
  }
  if (status == 401 || status == 403 ||
      (definition.accept_bare_200 && (status == 400 || status == 404))) {
    return {Outcome::kRefused, cause};
  }
  return {Outcome::kUnavailable, status / 100 == 3 ? cause + "; no redirect is followed" : cause};
}

}  // namespace

login::Answer answer_of(const fetch::Response& response, const login::Definition& definition,
                        const std::string& user_name) {
  if (response.status == 204) {
    return {.outcome = Outcome::kAccepted, .user_name = user_name};
  }
  if (response.status != 200) {
    return answer_of_status(response.status, definition);
  }
  json fields = fields_of(response);
  if (definition.accept_bare_200) {
    complete_bare_answer(response.body, fields);
  }
  if (!fields.is_object()) {
    return {Outcome::kUnavailable,
            "the service's answer is neither a JSON object nor a form, or repeats a name (see "
            "accept_bare_200)"};
  }
  const json result = fields.value("result", json());
  if (result == "allow") {
    return login::accept_with(fields, "client_attrs", user_name);
  }
  if (result == "deny") {
    return {Outcome::kRefused, "the service denies the login"};
  }
  if (result == "ignore") {
    return {Outcome::kNotMine, "the service ignores the login"};
  }
  return {Outcome::kUnavailable, "the service's answer has no result of allow, deny or ignore"};
}

}  // namespace godwit::http_login
