// A Shaper makes of a message what its target gets: it changes the prefix, runs `select`, and finds
// what the kind cannot carry. A connector and `godwit ctl connectors try` both use it. It is pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/connector/message.h"
#include "broker/connector/routes.h"
#include "broker/mqtt/types/limits.h"

namespace godwit::connector {

// A Shape holds what differs from the original message.
struct Shape {
  std::optional<std::string> topic = {};
  std::optional<std::string> payload = {};
  std::vector<Column> columns = {};

  // The message then points into this object.
  void put_into(Outgoing& message) const;
};

// This port runs the `select` of a definition. One thread uses it.
class Selection {
 public:
  virtual ~Selection() = default;
  // Returns nothing if there is no row. An error may quote the message.
  [[nodiscard]] virtual Result<std::optional<Shape>> run(const Outgoing& message) = 0;
};

// Returns why a connector may not publish to the topic here, or an empty text.
[[nodiscard]] std::string_view objection_to(std::string_view topic,
                                            const mqtt::CodecLimits& limits);

class Shaper {
 public:
  // All outlive the shaper. `selection` is null without `select`.
  Shaper(const Definition& definition, const Routes& routes, Selection* selection,
         const mqtt::CodecLimits& limits)
      : definition_(definition), routes_(routes), selection_(selection), limits_(limits) {}

  // Returns nothing for a message that is filtered, and an error for one that is a dead letter.
  [[nodiscard]] Result<std::optional<Shape>> shape(Outgoing message) const;

 private:
  [[nodiscard]] std::string_view objection_of_kind(const mqtt::Publish& shaped) const;

  const Definition& definition_;
  const Routes& routes_;
  Selection* selection_;
  const mqtt::CodecLimits& limits_;
};

}  // namespace godwit::connector
