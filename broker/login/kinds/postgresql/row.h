// Decides what the result of the login query means. No cause quotes a value. The code is pure.
#pragma once

#include <cstddef>

#include "broker/login/authenticator.h"
#include "broker/outbound/pq/connection.h"

namespace godwit::sql_login {

inline constexpr std::size_t kResultBytesMax = std::size_t{64} << 10U;

// Checks the parameters and columns that the server reports for the prepared query.
[[nodiscard]] Result<void> check_shape(std::span<const pq::TypeId> types,
                                       std::span<const pq::Column> columns);
// Takes as long as the row's hash demands.
[[nodiscard]] login::Answer answer_of(const pq::Reply& reply, const login::Definition& definition,
                                      const access::Credentials& credentials);

}  // namespace godwit::sql_login
