// Writes the messages of a connector to PostgreSQL, in order and exactly once.
// Thread: the connector's.
#pragma once

#include "broker/connector/port.h"

namespace godwit::postgresql {

// This is a connector::Attempt.
Result<void, outbound::Fault> attempt(const connector::Definition& definition,
                                      const outbound::Credentials& credentials,
                                      connector::Port& port);

}  // namespace godwit::postgresql
