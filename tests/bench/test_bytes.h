// The tests of the layers write bytes as text.
#pragma once

#include <string>
#include <string_view>
#include "tests/bench/load/wire.h"

namespace godwit::bench {

inline Buffer bytes_of(std::string_view text) { return {text.begin(), text.end()}; }

inline std::string text_of(Bytes bytes) { return {bytes.begin(), bytes.end()}; }

}  // namespace godwit::bench
