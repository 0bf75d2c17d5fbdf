// Names the parts of a connector, and shows them as one (docs/internals/parts.md). The code is
// pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "broker/connector/control.h"
#include "broker/connector/definition.h"

namespace godwit::connector {

// A part has the name NAME.INDEX, except the first, which has that of its connector.
[[nodiscard]] std::string name_of_part(std::string_view connector, std::uint8_t index);
// Takes such a name or a client id, and returns it without what names the part.
[[nodiscard]] inline std::string_view whole_of(std::string_view name) {
  return name.substr(0, name.find('.'));
}

// Returns the definition that one part runs, with its share of the limits.
[[nodiscard]] Definition part_of(Definition whole, mqtt::Part part, std::string suffix);

// Returns sums, and the state of the part that is worst off. The first part comes first.
[[nodiscard]] Status sum_of(std::span<const Status> parts);

}  // namespace godwit::connector
