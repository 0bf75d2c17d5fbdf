// Converts the value of a setting to its option's type. This is a part of apply_settings.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/config/options/table.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {

// The error is the end of a sentence that begins with the option: "must be 1 to 64".
[[nodiscard]] Result<OptionValue> to_option_value(const Option& option, const Setting& setting);

// Formats a value for a message. Do not use this for secrets.
[[nodiscard]] std::string described(const RawValue& value);

// Returns nothing unless the whole text is a number.
[[nodiscard]] std::optional<std::int64_t> parse_integer(std::string_view text);

}  // namespace godwit::config
