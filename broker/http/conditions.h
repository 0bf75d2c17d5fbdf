// A field that changes the meaning of a request is honoured where that is possible. Otherwise the
// request is refused if serving it would do what its sender has ruled out. In all other cases it is
// served, and the answer names the field in kIgnoredField.
#pragma once

#include <optional>
#include <string>

#include "broker/http/message.h"

namespace godwit::http {

// Returns the refusal for a condition, range, expectation or method in the fields. Nothing that a
// node serves has an entity tag or a date, and no change can depend on what exists.
[[nodiscard]] std::optional<Refusal> unmet_field(const Request& request);

// Each server says for itself which of its changes honour this field.
inline constexpr std::string_view kIdempotencyKey = "Idempotency-Key";

inline constexpr std::string_view kIgnoredField = "Godwit-Ignored";
// Returns the value of kIgnoredField for a change that is served. It is mostly empty.
[[nodiscard]] std::string ignored_fields(const Request& request, bool honours_key);

}  // namespace godwit::http
