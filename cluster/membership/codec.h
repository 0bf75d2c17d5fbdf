// Encodes states, records and reports as bytes (proto/membership/v1/membership.proto).
//
// The functions are pure, and any thread may call them.
#pragma once

#include <optional>

#include "base/bytes.h"
#include "cluster/membership/report.h"

namespace godwit::membership {

[[nodiscard]] Bytes encode(const State& state);
[[nodiscard]] Bytes encode(const Record& record);
[[nodiscard]] Bytes encode(const Report& report);

// Each of these returns nothing if the bytes are malformed, or contradict themselves or the shape.
[[nodiscard]] std::optional<State> decode_state(ByteView bytes, const Shape& shape);
[[nodiscard]] std::optional<Record> decode_record(ByteView bytes, const Shape& shape);
[[nodiscard]] std::optional<Report> decode_report(ByteView bytes, const Shape& shape);

}  // namespace godwit::membership
