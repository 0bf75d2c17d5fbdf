#include "broker/session/tracing/spans.h"

#include <algorithm>
#include <span>

namespace godwit::session {
namespace {

// Fills `to` from lower-case digits at the start of `text`, and removes them and the dash after
// them.
bool take_hex_field(std::string_view& text, std::span<std::byte> to) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  const std::string_view field = text.substr(0, text.find('-'));
  if (field.size() != 2 * to.size() || field.find_first_not_of(kDigits) != std::string_view::npos) {
    return false;
  }
  for (std::size_t at = 0; at < to.size(); ++at) {
    to[at] = std::byte(kDigits.find(field[2 * at]) << 4U | kDigits.find(field[2 * at + 1]));
  }
  text.remove_prefix(std::min(text.size(), field.size() + 1));
  return true;
}

bool is_all_zero(ByteView bytes) {
  return std::ranges::all_of(bytes, [](std::byte one) { return one == std::byte{}; });
}

}  // namespace

std::optional<TraceParent> parse_traceparent(std::string_view text) {
  constexpr std::size_t kVersion0Bytes = 55;
  const bool may_have_more_fields = !text.starts_with("00");
  if (text.starts_with("ff") || (text.size() > kVersion0Bytes && !may_have_more_fields)) {
    return std::nullopt;
  }
  TraceParent parent;
  std::array<std::byte, 1> version{};
  std::array<std::byte, 1> flags{};
  if (!take_hex_field(text, version) || !take_hex_field(text, parent.trace) ||
      !take_hex_field(text, parent.span) || !take_hex_field(text, flags) ||
      is_all_zero(parent.trace) || is_all_zero(parent.span)) {
    return std::nullopt;
  }
  parent.is_sampled = (flags[0] & std::byte{1}) != std::byte{};
  return parent;
}

std::optional<TraceParent> traceparent_of(const mqtt::Publish& publish) {
  mqtt::Property property;
  for (auto walk = publish.properties.walk(); walk.next(property);) {
    if (property.is_user_property("traceparent")) {
      return parse_traceparent(property.value);
    }
  }
  return std::nullopt;
}

std::string tracestate_of(const mqtt::Publish& publish) {
  constexpr std::size_t kBytesMax = 512;
  std::string state;
  mqtt::Property property;
  for (auto walk = publish.properties.walk(); walk.next(property) && state.size() <= kBytesMax;) {
    if (property.is_user_property("tracestate")) {
      state.append(state.empty() ? "" : ",").append(property.value.substr(0, kBytesMax + 1));
    }
  }
  const bool is_printable =
      std::ranges::all_of(state, [](char one) { return one >= ' ' && one <= '~'; });
  return is_printable && state.size() <= kBytesMax ? state : "";
}

}  // namespace godwit::session
