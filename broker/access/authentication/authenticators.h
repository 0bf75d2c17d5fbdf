// Bundles everything that can authenticate a client.
//
// The object is immutable. A changed file gives a new object, and a check that has already begun
// finishes with the old object.
// Thread: any.
#pragma once

#include "broker/access/authentication/authentication_methods.h"
#include "broker/access/authentication/authenticator.h"

namespace godwit::access {

struct Authenticators {
  PasswordAuthenticator passwords;
  AuthenticationMethods methods;
};

}  // namespace godwit::access
