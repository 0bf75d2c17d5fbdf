#include "broker/admin/api/access/callers.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/http/origins.h"
#include "broker/http/parts.h"

namespace godwit::admin {

Outcome<Operator> Callers::identify(const http::Request& request, const http::Peer& peer) const {
  if (peer.is_local) {
    return Operator{"(local)", Role::kAll};
  }
  if (settings_.is_open) {
    if (!http::is_from_this_machine(request)) {
      return problem(kForbidden,
                     "Development mode serves only its own page, and only as localhost or by a "
                     "loopback address. For anything else, name tokens in http.tokens_file.");
    }
    return Operator{"(development)", Role::kAll};
  }
  const auto token = http::credentials_in(request.field("Authorization"), "Bearer");
  if (token) {
    if (const Operator* who = settings_.tokens.find(sha256_.hash(as_bytes(*token)))) {
      return *who;
    }
  }
  if (!signed_token_in(request).empty()) {
    return identify_person(request);
  }
  if (!settings_.sign_on.authenticator.empty() && !token) {
    return problem(kUnauthenticated,
                   fmt::format("Come through the proxy, which sends a signed token in the header "
                               "field {}. Or send `Authorization: Bearer TOKEN`.",
                               settings_.sign_on.header));
  }
  if (settings_.tokens.empty()) {
    return problem(
        kUnauthenticated,
        "This node knows no token. Make one with `godwit token FILE NAME`, and name its file in "
        "http.tokens_file.");
  }
  return problem(kUnauthenticated, token ? "The token is not in this node's http.tokens_file."
                                         : "Send the header field `Authorization: Bearer TOKEN`.");
}

std::string Callers::challenge_for(const http::Request& request) const {
  return signed_token_in(request).empty() ? "Bearer" : R"(Bearer error="invalid_token")";
}

std::string_view Callers::signed_token_in(const http::Request& request) const {
  if (settings_.sign_on.authenticator.empty()) {
    return {};
  }
  const std::string_view value = request.field(settings_.sign_on.header);
  const std::string_view token = http::credentials_in(value, "Bearer").value_or(value);
  // The tokens of the file have no dot, and may come in the same field.
  return !token.contains('.') ? std::string_view() : token;
}

Outcome<Operator> Callers::identify_person(const http::Request& request) const {
  // The proxy adds the token to whatever has its cookie, also to the requests of a foreign page.
  if (http::is_for_other_site(request) || !http::is_same_origin(request)) {
    return problem(kForbidden,
                   "A browser has sent this for a page of another site. Sign-on serves only "
                   "Godwit's own page.");
  }
  const SignOn& sign_on = settings_.sign_on;
  auto person = sign_on.verify(signed_token_in(request));
  if (!person) {
    return fail(std::move(person.error()));
  }
  for (const Role role : {Role::kAll, Role::kSteer, Role::kLook}) {
    const std::vector<std::string>& giving = sign_on.roles.at(static_cast<std::size_t>(role));
    if (std::ranges::find_first_of(giving, person->roles) != giving.end()) {
      return Operator{std::move(person->name), role, sign_on.authenticator};
    }
  }
  return problem(kForbidden,
                 fmt::format("{} has signed on, but has none of the roles in http.sign_on.roles.",
                             person->name));
}

}  // namespace godwit::admin
