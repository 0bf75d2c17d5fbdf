// Finds the kinds of connectors that this build has, and gives them their files. Thread: any.
#pragma once

#include <string>

#include "broker/connector/port.h"

namespace godwit::runner {

// Makes one attempt with the kind of the definition.
[[nodiscard]] Result<void, connector::Fault> attempt(const connector::Definition& definition,
                                                     connector::Port& port);
// See Port::secret.
[[nodiscard]] Result<std::string, connector::Fault> read_secret(const std::string& path);

}  // namespace godwit::runner
