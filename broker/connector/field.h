// A field is a part of a message that becomes a parameter of a statement or the key of a record.
// The code is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/connector/message.h"

namespace godwit::connector {

struct Field {
  enum class Part : std::uint8_t {
    kId,
    kTime,
    kTopic,
    kPayload,
    kQos,
    kRetain,
    kContentType,
    kLevel,
    kProperty,
    kColumn
  };
  Part part = Part::kTopic;
  std::uint32_t level = 0;  // The first level is 1.
  std::string name = {};    // That of the property or column.
};

// Reads id, time, topic, payload, qos, retain, content_type, levelN, property:NAME or column:NAME.
[[nodiscard]] Result<Field> parse_field(std::string_view text);
// Returns nothing if the message lacks the part. The view may point into `scratch`.
[[nodiscard]] std::optional<std::string_view> value_of(const Field& field, const Outgoing& message,
                                                       std::string& scratch);
// Returns a text such as 2026-01-31T08:15:00.250Z.
[[nodiscard]] std::string time_text(std::uint64_t milliseconds_since_1970);

}  // namespace godwit::connector
