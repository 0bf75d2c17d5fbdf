// The MQTT bridge carries messages to and from another broker. Thread: the connector's.
#pragma once

#include "broker/connector/port.h"

namespace godwit::bridge {

[[nodiscard]] Result<void, outbound::Fault> attempt(const connector::Definition& definition,
                                                    const outbound::Credentials& credentials,
                                                    connector::Port& port);

}  // namespace godwit::bridge
