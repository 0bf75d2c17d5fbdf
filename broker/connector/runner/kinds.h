// Finds the kinds of connectors that this build has, and gives them their files. Thread: any.
#pragma once

#include <string>

#include "broker/connector/port.h"

namespace godwit::runner {

// Reads the files of the definition, and makes one attempt with its kind.
[[nodiscard]] Result<void, outbound::Fault> attempt(const connector::Definition& definition,
                                                    connector::Port& port,
                                                    bool takes_other_password);

}  // namespace godwit::runner
