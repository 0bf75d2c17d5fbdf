// Checks `[tenants]` and the `[[tenant]]` tables, each alone and beside the others.
#pragma once

#include "broker/config/config.h"
#include "broker/config/sources/origins.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {

void check_tenants(const Config& config, const Origins& origins, Problems& problems);

}  // namespace godwit::config
