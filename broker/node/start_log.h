// Writes the log lines of a start, which say plainly what is enabled and what is not safe.
#pragma once

#include "base/telemetry/log.h"
#include "broker/config/config.h"
#include "broker/config/files/access_load.h"
#include "broker/node/node.h"

namespace godwit::node {

void log_start(const Log& log, const config::Config& config, const config::Access& access);
void log_ready(const Log& log, const config::Config& config, const Node& node);

}  // namespace godwit::node
