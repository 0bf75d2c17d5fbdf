// Checks `[http.sign_on]`, and that no token of a client can pass for that of a person.
#pragma once

#include "broker/config/config.h"
#include "broker/config/sources/origins.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {

void check_sign_on(const AccessConfig& config, const Origins& origins, Problems& problems);

}  // namespace godwit::config
