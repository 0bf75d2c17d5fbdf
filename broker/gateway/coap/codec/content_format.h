// Maps CoAP's Content-Format numbers to MQTT's Content Types, and back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace godwit::coap {

inline constexpr std::string_view kLinkFormat = "application/link-format";

// Every number has a type that leads back to it.
[[nodiscard]] std::string content_type_of(std::uint16_t format);
// Ignores case, blanks, quotes and `charset=utf-8`.
[[nodiscard]] std::optional<std::uint16_t> format_of(std::string_view content_type);

}  // namespace godwit::coap
