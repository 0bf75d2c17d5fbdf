// Checks the section `cluster`. This is a part of check_combinations.
#pragma once

#include "broker/app/config.h"
#include "broker/app/origins.h"
#include "broker/app/setting.h"

namespace godwit::app {

void check_cluster(const Config& config, const Origins& origins, Problems& problems);

}  // namespace godwit::app
