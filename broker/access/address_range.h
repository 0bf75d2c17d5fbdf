// An AddressRange is a range of IPv4 or IPv6 addresses that share their first bits (RFC 4632). A
// single address is a range too. An IPv4 address that is mapped into IPv6 counts as IPv4.
//
// The struct is a pure value.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

namespace godwit::access {

struct AddressRange {
  bool is_v6 = false;
  unsigned bits = 0;
  std::array<std::uint8_t, 16> bytes{};  // They are in network order; IPv4 uses the first four.

  // Reads "192.0.2.7", "10.0.0.0/8" or "2001:db8::/32". It keeps any bits behind the prefix.
  [[nodiscard]] static std::optional<AddressRange> parse(std::string_view text);

  [[nodiscard]] bool is_single() const { return bits == (is_v6 ? 128U : 32U); }
  // Returns the range of all addresses that share the first `count` bits with this one.
  [[nodiscard]] AddressRange prefix(unsigned count) const;

  // NOLINTNEXTLINE(modernize-use-nullptr): as in StrongId.
  friend auto operator<=>(const AddressRange&, const AddressRange&) = default;
};

}  // namespace godwit::access
