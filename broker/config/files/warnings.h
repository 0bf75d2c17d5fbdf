// Tells the operator what is doubtful in a configuration and its files but does not stop the start.
#pragma once

#include <string>
#include <vector>

#include "base/telemetry/log.h"
#include "broker/config/files/loaded.h"

namespace godwit::config {

inline constexpr std::size_t kRuleWarningsMax = 32;

// The start logs all warnings; a reload logs the warnings of the files that it has read.
void log_warnings(const Log& log, const Loaded& loaded);
void log_warnings(const Log& log, const Access& access);
void log_warnings(const Log& log, const chain::Authenticators& authenticators);
void log_warnings(const Log& log, const Certificates& certificates);

// Prints the warnings on standard error, for commands that have no log.
void print_warnings(const Loaded& loaded);
void print_warnings(const Config& config);
void print_warnings(const std::vector<std::string>& warnings);

// Names the first attributes in the rules that no authenticator can supply. A node logs these
// itself, because it also knows the stored rules.
[[nodiscard]] std::vector<std::string> attribute_warnings(const access::Policy& policy,
                                                          const AccessConfig& config);

}  // namespace godwit::config
