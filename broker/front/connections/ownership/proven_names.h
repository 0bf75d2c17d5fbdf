// These functions tie a client to what its login or its TLS handshake has proven.
//
// Thread: the front's. Pure.
#pragma once

#include <string_view>

#include "broker/front/common/settings.h"
#include "broker/front/state/connection.h"

namespace godwit::front {

inline constexpr std::string_view kCertificateIsRevoked = "the certificate is revoked";

// Adds the name that a certificate or a key has proven, and drops a user name that is ignored.
void add_proven_name(access::Credentials& credentials, const Connection& connection,
                     const FrontSettings& settings);

// Checks the client id of an accepted login, and returns why it is refused, or an empty text. The
// HTTP door names a session before it knows the user, so this puts the proven user into that id.
[[nodiscard]] std::string_view fit_client_id(PendingConnect& connect,
                                             const access::Principal& principal,
                                             const Connection& connection,
                                             const FrontSettings& settings);

// Returns the id of a revoked certificate in the connection's chain, or an empty text.
[[nodiscard]] std::string_view revoked_certificate_of(const Connection& connection,
                                                      const FrontSettings& settings);

[[nodiscard]] access::Origin origin_of(const Connection& connection);

}  // namespace godwit::front
