// Turns the configuration into the settings of the I/O threads and their fronts.
#pragma once

#include "broker/config/config.h"
#include "broker/front/common/settings.h"
#include "broker/net/io/io_thread.h"

namespace godwit::node {

[[nodiscard]] routing::ShareStrategy strategy_of(config::SharedSubscriptions shared);
[[nodiscard]] front::FrontSettings front_settings(const config::Config& config, const HashKey& key);
[[nodiscard]] net::IoThreadSettings thread_settings(const config::Config& config);

// Returns the part of drain_seconds over which a stopping node spreads the departure of its
// clients.
[[nodiscard]] inline Duration spreading_time(const config::Config& config) {
  return config.cluster.is_edge() ? Duration(std::chrono::seconds(config.drain_seconds)) / 2
                                  : Duration();
}

}  // namespace godwit::node
