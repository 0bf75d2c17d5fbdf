// Checks the sections `rate` and `queue`. This is a part of check_combinations.
#pragma once

#include "broker/config/config.h"
#include "broker/config/sources/origins.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {

void check_rates_and_queues(const Config& config, const Origins& origins, Problems& problems);

}  // namespace godwit::config
