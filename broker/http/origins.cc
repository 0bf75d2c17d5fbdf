#include "broker/http/origins.h"

namespace godwit::http {

std::string_view host_of_origin(std::string_view origin) {
  for (const std::string_view scheme : {"http://", "https://"}) {
    if (names_equal(origin.substr(0, scheme.size()), scheme)) {
      return origin.substr(scheme.size());
    }
  }
  return {};
}

bool is_loopback(std::string_view host) {
  const std::string_view name =
      host.substr(0, host.starts_with('[') ? host.find(']') + 1 : host.find(':'));
  return names_equal(name, "localhost") || name == "[::1]" ||
         (name.starts_with("127.") &&
          name.find_first_not_of("0123456789.") == std::string_view::npos);
}

bool is_same_origin(const Request& request) {
  const std::string* origin = find_field(request.fields, "Origin");
  if (origin == nullptr) {
    return true;
  }
  // A proxy may have ended TLS, so the scheme says nothing.
  const std::string_view host = host_of_origin(*origin);
  // A proxy may also change Host, or drop its port. Then the browser has to vouch: no page can set
  // Sec-Fetch-Site, and a foreign one can set X-Requested-With only after a preflight. The value of
  // that field matters, because the web views of Android add one of their own.
  const std::string_view site = request.field("Sec-Fetch-Site");
  const bool vouches =
      site.empty() ? request.field("X-Requested-With") == "godwit" : site == "same-origin";
  return !host.empty() && (vouches || names_equal(host, request.field("Host")));
}

bool is_for_other_site(const Request& request) {
  return request.field("Sec-Fetch-Site").ends_with("-site");  // "same-site" or "cross-site"
}

bool is_from_this_machine(const Request& request) {
  const std::string* origin = find_field(request.fields, "Origin");
  return is_loopback(request.field("Host")) && is_same_origin(request) &&
         (origin == nullptr || is_loopback(host_of_origin(*origin)));
}

}  // namespace godwit::http
