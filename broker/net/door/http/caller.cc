#include "broker/net/door/http/caller.h"

#include <algorithm>

#include "base/encoding/base64.h"
#include "base/encoding/plain_text.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::net {

Result<client::ClientSettings, DoorProblem> login_of(std::string_view authorization) {
  client::ClientSettings settings;
  if (authorization.empty()) {
    return settings;
  }
  const std::string_view scheme = authorization.substr(0, authorization.find(' '));
  const Bytes decoded =
      from_base64(without_blanks(authorization.substr(scheme.size()))).value_or(Bytes());
  const std::string_view text = as_text(decoded);
  const std::string_view user = text.substr(0, text.find(':'));
  const bool is_known = http_names_equal(scheme, "Basic") || http_names_equal(scheme, "Bearer");
  if (!is_known || user == text || mqtt::find_invalid_utf8(user)) {
    return fail(DoorProblem{
        DoorProblem::kUnauthenticated,
        "Authorization must be Basic, or Bearer with a token of `godwit passwd --token`."});
  }
  settings.user_name = user;
  settings.password = text.substr(user.size() + 1);
  return settings;
}

Result<std::string, DoorProblem> check_origin(const HttpRequest& request,
                                              std::span<const std::string> origins) {
  const std::string* origin = find_field(request.fields, "Origin");
  if (origin == nullptr) {
    // An image or a script of a foreign page names no origin, but could take a group's messages.
    const std::string* site = find_field(request.fields, "Sec-Fetch-Site");
    if (site != nullptr && site->ends_with("-site") && request.target != "/") {
      return fail(DoorProblem{DoorProblem::kForeignOrigin});
    }
    return std::string();
  }
  const auto is_origin = [&](const std::string& one) { return http_names_equal(one, *origin); };
  if (std::ranges::any_of(origins, is_origin)) {
    return "Access-Control-Allow-Origin: " + *origin +
           "\r\nAccess-Control-Allow-Credentials: true\r\nVary: Origin\r\n";
  }
  // A proxy may have ended TLS, so the scheme of the listener says nothing.
  const std::string* host = find_field(request.fields, "Host");
  if (host != nullptr && (is_origin("http://" + *host) || is_origin("https://" + *host))) {
    return std::string();
  }
  return fail(DoorProblem{DoorProblem::kForeignOrigin});
}

}  // namespace godwit::net
