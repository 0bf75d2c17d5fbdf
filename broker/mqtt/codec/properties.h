// A list of properties in wire format, and its writer.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/bytes.h"
#include "broker/mqtt/types/error.h"
#include "broker/mqtt/types/limits.h"
#include "broker/mqtt/types/property.h"

namespace godwit::mqtt {

// A checked list, as raw bytes without the length prefix. Properties are forwarded by copying these
// bytes (MQTT-3.3.2-17, -18). The view borrows them from the packet or from their owner.
class PropertiesView {
 public:
  PropertiesView() = default;

  // Checks types, places, repeats, ranges and strings against the table. `offset` is the position
  // of `raw` in its packet, for the error. Errors follow conformance annex A: 0x81 for a property
  // that is unknown, not allowed here or truncated; 0x82 for one that is repeated or out of range;
  // 0x97 above user_properties_max.
  [[nodiscard]] static DecodeResult<PropertiesView> check(ByteView raw, PropertyPlace place,
                                                          Sender sender, const CodecLimits& limits,
                                                          std::size_t offset);
  // `raw` must have passed `check` or come from PropertiesWriter.
  [[nodiscard]] static PropertiesView from_checked(ByteView raw) { return PropertiesView(raw); }

  [[nodiscard]] ByteView raw() const { return raw_; }
  [[nodiscard]] bool empty() const { return raw_.empty(); }

  // Iterates over the list; next() returns false at the end.
  class Walk {
   public:
    explicit Walk(ByteView raw) : rest_(raw) {}
    bool next(Property& property);
    // Returns the number of bytes that are not yet read.
    [[nodiscard]] std::size_t rest_size() const { return rest_.size(); }

   private:
    ByteView rest_;
  };
  [[nodiscard]] Walk walk() const { return Walk(raw_); }

  // Returns the first property with this id, in one pass over the list.
  [[nodiscard]] std::optional<Property> find(PropertyId id) const;
  [[nodiscard]] std::optional<std::uint32_t> number(PropertyId id) const;
  [[nodiscard]] std::optional<std::string_view> text(PropertyId id) const;

  friend bool operator==(PropertiesView a, PropertiesView b) {
    return as_text(a.raw_) == as_text(b.raw_);
  }

 private:
  explicit PropertiesView(ByteView raw) : raw_(raw) {}
  ByteView raw_;
};

// Appends properties to a buffer that the caller owns and reuses.
class PropertiesWriter {
 public:
  explicit PropertiesWriter(Bytes& out) : out_(&out) {}

  void number(PropertyId id, std::uint32_t value);           // The property's type sets the width.
  void text(PropertyId id, std::string_view value);          // kString and kBinary.
  void pair(std::string_view name, std::string_view value);  // User Property.
  void add(const Property& property);

 private:
  Bytes* out_;
};

}  // namespace godwit::mqtt
