// A browser sends requests for any site that it shows. These functions tell which site that is.
#pragma once

#include <string_view>

#include "broker/http/message.h"

namespace godwit::http {

// Returns "a.example:8080" for "https://a.example:8080", and an empty text for "null".
[[nodiscard]] std::string_view host_of_origin(std::string_view origin);
// Returns whether a host, with or without its port, is localhost or a loopback address.
[[nodiscard]] bool is_loopback(std::string_view host);

// Returns false if the request names an Origin that is not the server's own.
[[nodiscard]] bool is_same_origin(const Request& request);
// Returns whether a browser says so. It does that also where it names no Origin, as for an image.
[[nodiscard]] bool is_for_other_site(const Request& request);
// A site that has pointed its name at a loopback address is the same origin to a browser, so Host
// and Origin must also be this machine's.
[[nodiscard]] bool is_from_this_machine(const Request& request);

}  // namespace godwit::http
