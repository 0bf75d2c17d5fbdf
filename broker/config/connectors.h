// Converts between the definition of a connector and the JSON of the API. Thread: any.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/config/config.h"
#include "broker/connector/definition.h"

namespace godwit::config {

// Applies the rows and checks of `[[connector]]`, and allows only the files and hosts of
// `settings`. The result has absolute paths. This looks at symbolic links, but reads no file.
[[nodiscard]] Result<connector::Definition, Problems> connector_from_json(
    std::string_view name, std::string_view json, const ConnectorSettings& settings);

// Returns the options that differ from their defaults, without the name. Files in the folder of
// `settings` are written relative to it, so that the text suits a node with another folder.
[[nodiscard]] std::string connector_json(const connector::Definition& definition,
                                         const ConnectorSettings& settings = {});

}  // namespace godwit::config
