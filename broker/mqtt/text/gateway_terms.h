// A front adds this User Property to the CONNACK for the AMQP gateway.
#pragma once

#include <string_view>

namespace godwit::mqtt {

// In the CONNACK for a client of the AMQP gateway, this User Property has a keyed hash of tenant,
// user and grant. Under one client id, logins with equal values have the same session and rights.
inline constexpr std::string_view kPrincipalTerm = "godwit-principal";

}  // namespace godwit::mqtt
