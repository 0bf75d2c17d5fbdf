// Finds invalid combinations of options. This is a part of load_config that tests can call
// separately.
#pragma once

#include "broker/config/config.h"
#include "broker/config/sources/origins.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {

// Each problem is a sentence that begins with the place where its option was set.
void check_combinations(const Config& config, const Origins& origins, Problems& problems);

}  // namespace godwit::config
