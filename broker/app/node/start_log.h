// Writes the log lines of a start, which say plainly what is enabled and what is not safe.
#pragma once

#include "base/telemetry/log.h"
#include "broker/app/config/config.h"
#include "broker/app/load/access_load.h"
#include "broker/app/node/node.h"

namespace godwit::app {

void log_start(const Log& log, const Config& config, const Access& access);
void log_ready(const Log& log, const Config& config, const Node& node);

}  // namespace godwit::app
