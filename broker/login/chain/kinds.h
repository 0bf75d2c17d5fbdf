// Makes an authenticator of any kind that this build has.
#pragma once

#include <memory>
#include <vector>

#include "base/result.h"
#include "broker/login/authenticator.h"

namespace godwit::chain {

using Authenticators = std::vector<std::shared_ptr<const login::Authenticator>>;

// Reads the files that the definitions name. Reports all errors, each with its authenticator.
[[nodiscard]] Result<Authenticators, std::vector<Error>> load(
    const std::vector<login::Definition>& definitions);

}  // namespace godwit::chain
