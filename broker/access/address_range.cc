#include "broker/access/address_range.h"

#include <algorithm>
#include <vector>

#include "base/encoding/split.h"
#include "base/encoding/whole_number.h"

namespace godwit::access {
namespace {

using Octets = std::vector<std::uint8_t>;

// A leading zero is refused, because other programs read such a number as octal.
std::optional<unsigned> decimal_up_to(unsigned max, std::string_view text) {
  const auto number = whole_number<unsigned>(text, 10);
  return number && *number <= max && (text.size() == 1 || text[0] != '0') ? number : std::nullopt;
}

bool append_dotted(std::string_view text, Octets& octets) {
  const std::vector<std::string_view> parts = split(text, '.');
  for (const std::string_view part : parts) {
    const auto number = decimal_up_to(UINT8_MAX, part);
    if (!number) {
      return false;
    }
    octets.push_back(static_cast<std::uint8_t>(*number));
  }
  return parts.size() == 4;
}

bool append_groups(std::string_view text, Octets& octets) {
  for (const std::string_view group : split(text, ':')) {
    if (const auto number = whole_number<unsigned>(group, 16); number && group.size() <= 4) {
      octets.push_back(static_cast<std::uint8_t>(*number >> 8U));
      octets.push_back(static_cast<std::uint8_t>(*number));
    } else if (!append_dotted(group, octets)) {
      return false;
    }
  }
  return true;
}

// RFC 4291, 2.2: "::" stands for one or more groups of zeros, and only the end may be dotted.
std::optional<AddressRange> single_address(std::string_view text) {
  constexpr std::size_t kNone = std::string_view::npos;
  const bool is_v6 = text.find(':') != kNone;
  AddressRange address{is_v6, is_v6 ? 128U : 32U};
  Octets head;
  Octets tail;
  bool is_valid = false;
  if (!is_v6) {
    is_valid = append_dotted(text, head);
  } else if (const std::size_t gap = text.find("::"); gap == kNone) {
    is_valid = append_groups(text, head) && head.size() == address.bytes.size();
  } else {
    is_valid = append_groups(text.substr(0, gap), head) &&
               append_groups(text.substr(gap + 2), tail) &&
               head.size() + tail.size() < address.bytes.size();
  }
  if (!is_valid || text.find(':', text.find('.')) != kNone) {
    return std::nullopt;
  }
  std::ranges::copy(head, address.bytes.begin());
  std::ranges::copy_backward(tail, address.bytes.end());
  return address;
}

}  // namespace

std::optional<AddressRange> AddressRange::parse(std::string_view text) {
  constexpr AddressRange kMapped{true, 96, {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF}};
  const std::size_t slash = text.find('/');
  const auto address = single_address(text.substr(0, slash));
  if (!address) {
    return std::nullopt;
  }
  const auto count = slash == std::string_view::npos
                         ? address->bits
                         : decimal_up_to(address->bits, text.substr(slash + 1));
  if (!count) {
    return std::nullopt;
  }
  const auto& all = address->bytes;
  if (*count >= kMapped.bits && address->prefix(kMapped.bits) == kMapped) {
    return AddressRange{false, *count - kMapped.bits, {all[12], all[13], all[14], all[15]}};
  }
  return AddressRange{address->is_v6, *count, all};
}

AddressRange AddressRange::prefix(unsigned count) const {
  AddressRange range{is_v6, count, bytes};
  for (std::uint8_t& byte : range.bytes) {
    const unsigned kept = std::min(count, 8U);
    byte = static_cast<std::uint8_t>(byte & (0xFF00U >> kept));
    count -= kept;
  }
  return range;
}

}  // namespace godwit::access
