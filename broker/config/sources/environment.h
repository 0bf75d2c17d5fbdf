// Reads settings from the environment. They override the file, and flags override them.
//
//   GODWIT_IO_THREADS=2                      io_threads
//   GODWIT_LIMITS__QUEUE_MESSAGES_MAX=50000  limits.queue_messages_max
//   GODWIT_LISTENER__TLS__1__BIND=*:8884     the second [[listener.tls]]
//   GODWIT_CONFIG=/etc/godwit/godwit.toml    as --config
//   GODWIT_PROFILE=hardened                  as --profile
//
// Any other variable that begins with GODWIT_ is an error if its name contains `__`. A name without
// `__` may belong to a container image, such as GODWIT_VERSION, and is ignored with a warning. The
// variables that Kubernetes sets for services of the same name are ignored silently.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/sources/setting.h"

namespace godwit::config {

// Each element has the form "NAME=VALUE".
using Environment = std::vector<std::string>;

struct EnvironmentSettings {
  std::optional<std::string> file;     // GODWIT_CONFIG, unless it is empty.
  std::optional<std::string> profile;  // GODWIT_PROFILE, unless it is empty.
  std::vector<Setting> settings;
  std::vector<std::string> ignored;  // One warning for each unknown variable without `__`.
};

[[nodiscard]] EnvironmentSettings read_environment(const Environment& environment,
                                                   Problems& problems);

// Returns "GODWIT_LIMITS__QUEUE_MESSAGES_MAX" for "limits.queue_messages_max".
[[nodiscard]] std::string variable_of(std::string_view option);

// Returns whether Kubernetes sets such a variable for a service called godwit or godwit-…, as in
// GODWIT_SERVICE_HOST=10.0.0.1 or GODWIT_METRICS_PORT_9883_TCP_PROTO=tcp. The value must match too.
[[nodiscard]] bool is_service_variable(std::string_view name, std::string_view value);

}  // namespace godwit::config
