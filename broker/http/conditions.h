// A field that changes the meaning of a request is honoured or refused, and never ignored.
#pragma once

#include <optional>

#include "broker/http/message.h"

namespace godwit::http {

// Returns the refusal for a condition, range, encoding, expectation or method in the fields.
// Nothing that a node serves has an entity tag or a date, and no change can depend on what exists.
[[nodiscard]] std::optional<Refusal> unmet_field(const Request& request);

// Each server says for itself which of its changes honour this field.
inline constexpr std::string_view kIdempotencyKey = "Idempotency-Key";

}  // namespace godwit::http
