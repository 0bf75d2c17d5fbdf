#include "broker/gateway/http/caller.h"

#include <algorithm>

#include "base/encoding/base64.h"
#include "broker/http/origins.h"
#include "broker/http/parts.h"
#include "broker/mqtt/text/user_name.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::door {

Result<client::ClientSettings, Problem> login_of(std::string_view authorization) {
  client::ClientSettings settings;
  if (authorization.empty()) {
    return settings;
  }
  const auto basic = http::credentials_in(authorization, "Basic");
  const auto encoded = basic ? basic : http::credentials_in(authorization, "Bearer");
  if (!basic && encoded && std::ranges::count(*encoded, '.') == 2) {
    settings.password = *encoded;
    return settings;
  }
  const Bytes decoded = from_base64(encoded.value_or("")).value_or(Bytes());
  const std::string_view text = as_text(decoded);
  const std::string_view user = text.substr(0, mqtt::colon_before_password(text));
  if (user == text || mqtt::find_invalid_utf8(user)) {
    return fail(Problem{Problem::kUnauthenticated,
                        "Authorization must be Basic, or Bearer with a JWT or a token of `godwit "
                        "passwd --token`."});
  }
  settings.user_name = user;
  settings.password = text.substr(user.size() + 1);
  return settings;
}

Result<std::string, Problem> check_origin(const http::Request& request, const Origins& origins) {
  const std::string* origin = http::find_field(request.fields, "Origin");
  const auto is_named = [&](const std::string& one) { return http::names_equal(one, *origin); };
  if (origin != nullptr && std::ranges::any_of(origins.named, is_named)) {
    return "Access-Control-Allow-Origin: " + *origin +
           "\r\nAccess-Control-Allow-Credentials: true\r\nVary: Origin\r\n"
           "Access-Control-Expose-Headers: Allow, Godwit-Ignored, Godwit-Key-Seconds, Retry-After, "
           "WWW-Authenticate\r\n";
  }
  // An image or a script of a foreign page names no origin, but could take a group's messages.
  const bool is_embedded =
      origin == nullptr && http::is_for_other_site(request) && request.target != "/";
  if (is_embedded || !http::is_same_origin(request)) {
    return fail(Problem{Problem::kForeignOrigin});
  }
  // No browser leaves Host out, or Origin in a change. So a script may use any name for that.
  const bool may_be_page = origin != nullptr || request.method == "GET" || request.method == "HEAD";
  const std::string_view host = request.field("Host");
  const auto has_host = [&](const std::string& one) {
    return http::names_equal(http::host_of_origin(one), host);
  };
  if (origins.is_for_this_machine && may_be_page && !host.empty() &&
      !http::is_from_this_machine(request) && std::ranges::none_of(origins.named, has_host)) {
    return fail(Problem{Problem::kForeignOrigin,
                        "Development mode serves only localhost and loopback addresses. For "
                        "another name, add its origin to the option `origins` of this listener."});
  }
  return std::string();
}

}  // namespace godwit::door
