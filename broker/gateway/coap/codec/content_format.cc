#include "broker/gateway/coap/codec/content_format.h"

#include <algorithm>
#include <array>
#include <charconv>

namespace godwit::coap {
namespace {

struct Format {
  std::uint16_t number;
  std::string_view type;
};

// The numbers are those of IANA's registry "CoAP Content-Formats".
constexpr auto kFormats = std::to_array<Format>({
    {0, "text/plain"},
    {21, "image/gif"},
    {22, "image/jpeg"},
    {23, "image/png"},
    {40, "application/link-format"},
    {41, "application/xml"},
    {42, "application/octet-stream"},
    {47, "application/exi"},
    {50, "application/json"},
    {51, "application/json-patch+json"},
    {52, "application/merge-patch+json"},
    {60, "application/cbor"},
    {61, "application/cwt"},
    {62, "application/multipart-core"},
    {63, "application/cbor-seq"},
    {110, "application/senml+json"},
    {111, "application/sensml+json"},
    {112, "application/senml+cbor"},
    {113, "application/sensml+cbor"},
    {310, "application/senml+xml"},
    {311, "application/sensml+xml"},
    {432, "application/td+json"},
    {10000, "application/vnd.ocf+cbor"},
    {11542, "application/vnd.oma.lwm2m+tlv"},
    {11543, "application/vnd.oma.lwm2m+json"},
    {11544, "application/vnd.oma.lwm2m+cbor"},
});

constexpr std::string_view kOtherFormat = "application/x-coap-format-";
constexpr std::string_view kUtf8 = ";charset=utf-8";

}  // namespace

std::string content_type_of(std::uint16_t format) {
  const auto* known = std::ranges::find(kFormats, format, &Format::number);
  if (known == kFormats.end()) {
    return std::string(kOtherFormat) + std::to_string(format);
  }
  return std::string(known->type) + (format == 0 ? "; charset=utf-8" : "");
}

std::optional<std::uint16_t> format_of(std::string_view content_type) {
  std::string letters;
  for (const char c : content_type) {
    if (c != ' ' && c != '"') {
      letters += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
  }
  std::string_view type = letters;
  type.remove_suffix(type.ends_with(kUtf8) ? kUtf8.size() : 0);
  if (type.starts_with(kOtherFormat)) {
    std::uint16_t number = 0;
    const auto [end, error] =
        std::from_chars(type.begin() + kOtherFormat.size(), type.end(), number);
    return error == std::errc() && end == type.end() ? std::optional(number) : std::nullopt;
  }
  const auto* known = std::ranges::find(kFormats, type, &Format::type);
  return known == kFormats.end() ? std::nullopt : std::optional(known->number);
}

}  // namespace godwit::coap
