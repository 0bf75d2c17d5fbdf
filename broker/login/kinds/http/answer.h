// Decides what the response of a login service means. Only an express "ignore" goes on to the next
// authenticator. No cause quotes the response. The code is pure.
#pragma once

#include <string>

#include "broker/login/kinds/fetch/fetcher.h"

namespace godwit::http_login {

[[nodiscard]] login::Answer answer_of(const fetch::Response& response,
                                      const login::Definition& definition,
                                      const std::string& user_name);

}  // namespace godwit::http_login
