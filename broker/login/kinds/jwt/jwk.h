// Reads one JSON Web Key (RFC 7517). The code is pure.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "base/result.h"
#include "broker/login/kinds/jwt/key.h"

namespace godwit::jwt {

// Returns false if `use` or `key_ops` gives the key another purpose.
[[nodiscard]] bool is_for_signatures(const nlohmann::json& jwk);

// Fails for secrets and private keys, because each reader of the key could sign with them. An
// error is a sentence without its subject, and quotes nothing.
[[nodiscard]] Result<Key> read_jwk(const nlohmann::json& jwk);

}  // namespace godwit::jwt
