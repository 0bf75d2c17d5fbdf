// These functions read from a request who sends it: a user, and perhaps a web page.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "broker/client/settings.h"
#include "broker/gateway/http/problem.h"
#include "broker/http/message.h"

namespace godwit::door {

// Returns the settings of a client with the credentials of an Authorization field. A bearer token
// with two dots is a password without a user name, and any other has the form of Basic credentials.
// An empty field stands for no credentials.
[[nodiscard]] Result<client::ClientSettings, Problem> login_of(std::string_view authorization);

struct Origins {
  std::span<const std::string> named;
  bool is_for_this_machine = false;  // Other hosts than loopback are served only if they are named.
};

// A browser adds a visitor's password or certificate to the requests of any page. So only the
// door's own page and the named ones are served. Returns the CORS fields of the answer.
[[nodiscard]] Result<std::string, Problem> check_origin(const http::Request& request,
                                                        const Origins& origins);

}  // namespace godwit::door
