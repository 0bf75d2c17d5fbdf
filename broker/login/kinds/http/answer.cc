#include "broker/login/kinds/http/answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/encoding/percent.h"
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
        name->find('[') != std::string::npos) {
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

login::Answer answer_of_status(long status, bool has_token) {
  const std::string cause = fmt::format("the service answers with the status {}", status);
  if (status == 401 && has_token) {
    return {Outcome::kUnavailable, cause + "; check token_file"};
  }
  if (status == 401 || status == 403) {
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
    return answer_of_status(response.status, !definition.token_file.empty());
  }
  const json fields = fields_of(response);
  if (!fields.is_object()) {
    return {Outcome::kUnavailable,
            "the service's answer is neither a JSON object nor a form, or repeats a name"};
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
