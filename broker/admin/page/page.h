// The build makes the web page from the files of this folder. It holds no data, so it needs no
// token: its script asks the API.
#pragma once

#include "base/encoding/web_page.h"

namespace godwit::admin {

[[nodiscard]] AssembledPage assembled_page();

}  // namespace godwit::admin
