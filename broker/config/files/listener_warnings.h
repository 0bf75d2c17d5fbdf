// Finds what is doubtful about the listeners for CoAP and AMQP, and about files of pre-shared keys.
#pragma once

#include <string>
#include <vector>

#include "broker/config/config.h"

namespace godwit::config {

// Each text begins with the name of an option. The function looks at the modes of the key files.
[[nodiscard]] std::vector<std::string> listener_warnings(const Config& config);

}  // namespace godwit::config
