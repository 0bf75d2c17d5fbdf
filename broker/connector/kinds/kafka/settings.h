// Turns a definition into the settings of librdkafka. Thread: the connector's.
#pragma once

#include <map>
#include <string>

#include "broker/connector/port.h"

namespace godwit::kafka {

using Settings = std::map<std::string, std::string>;

// Reads the secrets, which the result holds.
Result<Settings, connector::Fault> common_settings(const connector::Definition& definition,
                                                   connector::Port& port);
[[nodiscard]] Settings producer_settings(Settings common);
[[nodiscard]] Settings consumer_settings(Settings common, const connector::Definition& definition,
                                         std::string_view cluster);

}  // namespace godwit::kafka
