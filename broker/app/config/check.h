// Finds invalid combinations of options. This is a part of load_config that tests can call
// separately.
#pragma once

#include "broker/app/config/config.h"
#include "broker/app/config/origins.h"
#include "broker/app/config/sources/setting.h"

namespace godwit::app {

// Each problem is a sentence that begins with the place where its option was set.
void check_combinations(const Config& config, const Origins& origins, Problems& problems);

}  // namespace godwit::app
