#include "broker/login/kinds/http/body.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/encoding/address.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::http_login {
namespace {

using login::Question;

std::string_view peer_host(const Question& question) {
  return host_in(question.credentials.origin.address);
}

struct Placeholder {
  std::string_view name;
  std::string_view (*value)(const Question&);
};
// The key of the chain's cache must cover each of these values.
constexpr Placeholder kPlaceholders[] = {
    {"${clientid}",
     [](const Question& one) { return std::string_view(one.credentials.client_id); }},
    {"${username}",
     [](const Question& one) { return std::string_view(*one.credentials.user_name); }},
    {"${password}", [](const Question& one) { return as_text(one.credentials.password->view()); }},
    {"${peerhost}", peer_host},
    {"${listener}", [](const Question& one) { return one.listener; }}};

const Placeholder* placeholder_of(std::string_view text) {
  const auto* found = std::ranges::find(kPlaceholders, text, &Placeholder::name);
  return found == std::end(kPlaceholders) ? nullptr : found;
}

}  // namespace

Result<Body> Body::parse(const login::Definition& definition) {
  Body body;
  if (definition.body.empty()) {
    body.fields_ = {
        {"clientid", "${clientid}"}, {"username", "${username}"}, {"password", "${password}"}};
  }
  for (const std::string& entry : definition.body) {
    // A fixed text may be a key of the service, so an error gives only the entry's number.
    const std::size_t number = body.fields_.size() + 1;
    const std::size_t equals = entry.find('=');
    const std::string value = entry.substr(equals + 1);
    if (equals == 0 || equals == std::string::npos || mqtt::find_invalid_utf8(entry) ||
        entry.find("${") < (placeholder_of(value) != nullptr ? equals : entry.size())) {
      return fail(Error{fmt::format("entry {} of body must be {}", number,
                                    "FIELD=TEXT, or FIELD= and one of ${clientid}, ${username}, "
                                    "${password}, ${peerhost} and ${listener}")});
    }
    if (!body.fields_.emplace(entry.substr(0, equals), value).second) {
      return fail(Error{fmt::format("entry {} of body repeats a field", number)});
    }
  }
  const auto sends = [&](std::string_view name) {
    return std::ranges::any_of(body.fields_, [&](const auto& one) { return one.second == name; });
  };
  if (!sends("${password}")) {
    return fail(Error{"body lacks ${password}, so any password would do"});
  }
  body.sends_user_name_ = sends("${username}");
  if (!body.sends_user_name_ && !(sends("${clientid}") && definition.client_id == "user")) {
    return fail(
        Error{"body lacks ${username}, so a client could take any name; add it, or send "
              "${clientid} and set client_id = \"user\""});
  }
  return body;
}

Result<access::SecretBytes> Body::fill(const Question& question) const {
  // The chain does not compare the two for the clients of gateways.
  if (!sends_user_name_ && question.credentials.client_id != question.credentials.user_name) {
    return fail(Error{"body lacks ${username}, and the client id differs from the user name"});
  }
  nlohmann::json object;
  for (const auto& [name, text] : fields_) {
    const Placeholder* placeholder = placeholder_of(text);
    const std::string_view value = placeholder == nullptr ? text : placeholder->value(question);
    if (mqtt::find_invalid_utf8(value)) {
      return fail(Error{text + " is not UTF-8 or has a zero byte, so it cannot go to the service"});
    }
    object[name] = value;
  }
  return access::SecretBytes(as_bytes(object.dump()));
}

}  // namespace godwit::http_login
