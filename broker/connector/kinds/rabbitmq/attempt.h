// Carries messages to and from RabbitMQ, at least once. Thread: the connector's.
#pragma once

#include "broker/connector/port.h"

namespace godwit::rabbitmq {

Result<void, outbound::Fault> attempt(const connector::Definition& definition,
                                      const outbound::Credentials& credentials,
                                      connector::Port& port);

}  // namespace godwit::rabbitmq
