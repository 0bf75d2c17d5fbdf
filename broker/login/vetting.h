// These checks apply to every login that an authenticator accepts, whatever its kind. An error is
// the cause of the refusal, for the log. The code is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/result.h"
#include "broker/login/authenticator.h"

namespace godwit::login {

struct Accepted {
  std::string user_name;
  access::Grant grant;
  std::optional<std::uint64_t> ends_milliseconds_since_1970;
  Binding binding = {};
  Instant asked_again_at = kNever;  // No cache may stand in for the server from then on.

  [[nodiscard]] bool has_ended(std::uint64_t milliseconds_since_1970) const {
    return ends_milliseconds_since_1970.value_or(UINT64_MAX) <= milliseconds_since_1970;
  }
};

[[nodiscard]] Result<void> check_user_name(std::string_view name);
// Checks the user name and the grant. The result may be cached.
[[nodiscard]] Result<Accepted> check_answer(const Definition& definition, Answer answer);

struct Moment {
  Instant now;
  std::uint64_t milliseconds_since_1970 = 0;
  std::uint64_t random = 0;
  bool is_local_user = false;  // The password file or the store has the accepted name.
};

// Checks what depends on the client and on the time.
[[nodiscard]] Result<access::AuthenticationResult> admit(const Definition& definition,
                                                         const Accepted& accepted,
                                                         const access::Credentials& credentials,
                                                         const Moment& moment);

}  // namespace godwit::login
