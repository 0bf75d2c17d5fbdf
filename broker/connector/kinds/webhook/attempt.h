// Posts the messages of a connector to a URL, in order and at least once. Thread: the connector's.
#pragma once

#include "broker/connector/port.h"

namespace godwit::webhook {

// This is a connector::Attempt.
Result<void, outbound::Fault> attempt(const connector::Definition& definition,
                                      const outbound::Credentials& credentials,
                                      connector::Port& port);

}  // namespace godwit::webhook
