#include "broker/gateway/http/caller.h"

#include <algorithm>

#include "base/encoding/base64.h"
#include "broker/http/parts.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::door {

Result<client::ClientSettings, Problem> login_of(std::string_view authorization) {
  client::ClientSettings settings;
  if (authorization.empty()) {
    return settings;
  }
  const auto basic = http::credentials_in(authorization, "Basic");
  const auto encoded = basic ? basic : http::credentials_in(authorization, "Bearer");
  const Bytes decoded = from_base64(encoded.value_or("")).value_or(Bytes());
  const std::string_view text = as_text(decoded);
  const std::string_view user = text.substr(0, text.find(':'));
  if (user == text || mqtt::find_invalid_utf8(user)) {
    return fail(
        Problem{Problem::kUnauthenticated,
                "Authorization must be Basic, or Bearer with a token of `godwit passwd --token`."});
  }
  settings.user_name = user;
  settings.password = text.substr(user.size() + 1);
  return settings;
}

Result<std::string, Problem> check_origin(const http::Request& request,
                                          std::span<const std::string> origins) {
  const std::string* origin = http::find_field(request.fields, "Origin");
  if (origin == nullptr) {
    // An image or a script of a foreign page names no origin, but could take a group's messages.
    if (request.field("Sec-Fetch-Site").ends_with("-site") && request.target != "/") {
      return fail(Problem{Problem::kForeignOrigin});
    }
    return std::string();
  }
  const auto is_origin = [&](const std::string& one) { return http::names_equal(one, *origin); };
  if (std::ranges::any_of(origins, is_origin)) {
    return "Access-Control-Allow-Origin: " + *origin +
           "\r\nAccess-Control-Allow-Credentials: true\r\nVary: Origin\r\n";
  }
  // A proxy may have ended TLS, so the scheme of the listener says nothing.
  const std::string host(request.field("Host"));
  if (!host.empty() && (is_origin("http://" + host) || is_origin("https://" + host))) {
    return std::string();
  }
  return fail(Problem{Problem::kForeignOrigin});
}

}  // namespace godwit::door
