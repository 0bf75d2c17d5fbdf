// Recognises a file of Mosquitto that was given as one of ours. Pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/app/setting.h"

namespace godwit::app {

// `problems` is what a parser has found in `text`. If the text is a mosquitto.conf or an ACL file,
// one sentence that names the import command takes their place.
[[nodiscard]] Problems or_mosquitto_hint(Problems problems, std::string_view text,
                                         const std::string& file);

}  // namespace godwit::app
