// Recognises a Mosquitto file that was given in place of a Godwit file. The code is pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/config/sources/setting.h"

namespace godwit::config {

// `problems` holds the errors that a parser has found in `text`. If the text is a mosquitto.conf or
// an ACL file, the result is one sentence that names the import command instead.
[[nodiscard]] Problems or_mosquitto_hint(Problems problems, std::string_view text,
                                         const std::string& file);

}  // namespace godwit::config
