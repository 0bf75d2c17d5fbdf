// The kind `local` publishes what its `select` makes of a message in this broker. The code is pure.
#pragma once

#include "broker/connector/port.h"

namespace godwit::connector {

// This is an Attempt.
Result<void, Fault> attempt_locally(const Definition& definition, Port& port);

}  // namespace godwit::connector
