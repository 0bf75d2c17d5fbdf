// A message has one user property `godwit-via` for each broker that it has left over a bridge. It
// neither leaves such a broker again nor returns to it, so every ring ends. The code is pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "broker/mqtt/codec/properties.h"

namespace godwit::bridge {

// A Via serves one direction of a bridge.
class Via {
 public:
  Via() = default;
  Via(std::string from, std::string to) : from_(std::move(from)), to_(std::move(to)) {}
  // A remote Godwit names itself in its CONNACK. Any other broker is named after the connector.
  [[nodiscard]] static Via outward(std::string_view cluster, std::string_view connector,
                                   mqtt::PropertiesView connack);
  [[nodiscard]] Via reversed() const { return {to_, from_}; }

  // Returns the properties for the other side, or nothing if the message must not cross. They are
  // valid until the next call.
  [[nodiscard]] std::optional<mqtt::PropertiesView> cross(mqtt::PropertiesView properties);

 private:
  std::string from_;
  std::string to_;
  Bytes written_;
};

}  // namespace godwit::bridge
