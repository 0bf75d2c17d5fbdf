// Checks the section `cluster`. This is a part of check_combinations.
#pragma once

#include "broker/app/config/config.h"
#include "broker/app/config/origins.h"
#include "broker/app/config/sources/setting.h"

namespace godwit::app {

void check_cluster(const Config& config, const Origins& origins, Problems& problems);

}  // namespace godwit::app
