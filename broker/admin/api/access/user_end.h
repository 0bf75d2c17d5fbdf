// A user whom an operator removes leaves nothing behind that a new user of that name could find.
#pragma once

#include <string>

#include "broker/admin/api/call.h"

namespace godwit::admin {

[[nodiscard]] Outcome<bool> has_sessions(const Call& call, const std::string& user);
// Ends the sessions of a user who cannot log in, and returns when the shards have neither a session
// nor a will of that user. Sessions of a certificate stay, because it still proves the name.
[[nodiscard]] Outcome<void> end_sessions_of(const Call& call, const std::string& user);

}  // namespace godwit::admin
