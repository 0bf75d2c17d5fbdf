// This is a second copy of Annex A of the conformance list, to check the room's table against. It
// also has a packet for each place that can hold properties.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "base/bytes.h"
#include "broker/mqtt/types/property.h"

namespace godwit::mqtt::test {

struct AnnexRow {
  std::uint8_t id;
  PropertyType type;
  std::string_view name;
  std::string_view from_client;  // Names of places, each followed by a space.
  std::string_view from_server;
  const char* value;  // A valid value, written as in wire.h.
};

[[nodiscard]] std::span<const AnnexRow> annex_a();

// A Place is a 5.0 packet around a list of properties.
struct Place {
  std::string_view name;  // "PUBLISH ", as in the columns above.
  PropertyPlace place;
  bool client_sends;
  bool server_sends;
  const char* first;   // The first byte of the packet.
  const char* before;  // The bytes before the property length.
  const char* after;   // The bytes after the list.
};

[[nodiscard]] std::span<const Place> places();

[[nodiscard]] bool may_send(const Place& place, Sender sender);

// Returns whether the annex lets `sender` put the property at `place`.
[[nodiscard]] bool is_allowed(const AnnexRow& row, const Place& place, Sender sender);

// Returns the packet at `place` with this list, and sets `list_at` to the list's offset.
[[nodiscard]] Bytes with_list(const Place& place, ByteView list, std::size_t& list_at);

// property_bytes() returns the property alone. company() returns the properties that the standard
// requires beside it: a method beside authentication data, and in every AUTH.
[[nodiscard]] Bytes property_bytes(const AnnexRow& row);
[[nodiscard]] Bytes company(const AnnexRow& row, const Place& place);

}  // namespace godwit::mqtt::test
