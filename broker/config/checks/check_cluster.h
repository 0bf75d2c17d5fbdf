// Checks the section `cluster`. This is a part of check_combinations.
#pragma once

#include "broker/config/config.h"
#include "broker/config/sources/origins.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {

void check_cluster(const Config& config, const Origins& origins, Problems& problems);

}  // namespace godwit::config
