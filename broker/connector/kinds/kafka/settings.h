// Turns a definition into the settings of librdkafka. Thread: the connector's.
#pragma once

#include <map>
#include <string>

#include "broker/connector/port.h"

namespace godwit::kafka {

using Settings = std::map<std::string, std::string>;

// The result holds the secrets. Only from a file does librdkafka 2.0 take a whole chain.
Result<Settings, outbound::Fault> common_settings(const connector::Definition& definition,
                                                  const outbound::Credentials& credentials,
                                                  const std::string& chain_file);
[[nodiscard]] Settings producer_settings(Settings common);
[[nodiscard]] Settings consumer_settings(Settings common, const connector::Definition& definition,
                                         std::string_view cluster);

}  // namespace godwit::kafka
