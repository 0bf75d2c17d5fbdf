// Finds what cannot be meant in the definition of an authenticator. The option table bounds single
// options, and each kind checks its claims, body and files when it loads. The code is pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/login/definition.h"
#include "broker/outbound/credentials.h"

namespace godwit::login {

using outbound::Flaw;

// `earlier` holds the authenticators before this one, and `listeners` the names of all listeners.
// No text quotes a URL.
[[nodiscard]] std::vector<Flaw> flaws_of(const Definition& definition,
                                         std::span<const Definition> earlier,
                                         std::span<const std::string> listeners);

// Returns a flaw if the server is on another machine, and no certificate has to prove who it is.
[[nodiscard]] std::optional<Flaw> unprotected_server(const Definition& definition);

[[nodiscard]] outbound::CredentialFiles files_of(const Definition& definition);

// Splits an entry of Definition::attribute_claims.
[[nodiscard]] std::pair<std::string_view, std::string_view> name_and_claim(std::string_view entry);
// A service or a database may answer with any attribute, and a token only with the listed ones.
[[nodiscard]] bool may_supply(const Definition& definition, std::string_view attribute);

}  // namespace godwit::login
