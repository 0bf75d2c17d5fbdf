// Makes the connection string of libpq. It leaves nothing to PG… variables or to files in the home
// folder, which could lend a login to a definition of the API. Thread: the connector's.
#pragma once

#include <string>

#include "broker/connector/port.h"
#include "broker/connector/url.h"

namespace godwit::postgresql {

// The text holds the password. The caller appends `hostaddr`.
[[nodiscard]] Result<std::string, connector::Fault> settings_of(
    const connector::Definition& definition, const connector::Url& url, connector::Port& port);

}  // namespace godwit::postgresql
