// Carries messages to and from RabbitMQ, at least once. Thread: the connector's.
#pragma once

#include "broker/connector/port.h"

namespace godwit::rabbitmq {

Result<void, connector::Fault> attempt(const connector::Definition& definition,
                                       connector::Port& port);

}  // namespace godwit::rabbitmq
