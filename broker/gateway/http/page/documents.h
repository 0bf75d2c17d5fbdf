// The build makes these functions from the files of this folder.
#pragma once

#include <string_view>

#include "base/encoding/web_page.h"

namespace godwit::door {

[[nodiscard]] AssembledPage assembled_page();
[[nodiscard]] std::string_view door_openapi();

}  // namespace godwit::door
