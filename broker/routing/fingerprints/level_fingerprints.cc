#include "broker/routing/fingerprints/level_fingerprints.h"

#include <algorithm>
#include <bit>

#include "base/bytes.h"

namespace godwit::routing {
namespace {

// Odd numbers without a pattern.
constexpr std::uint64_t kSpread = 0x9E3779B97F4A7C15U;
constexpr std::uint64_t kSpreadMore = 0xBF58476D1CE4E5B9U;

// Every bit of the result depends on every bit of `value`.
constexpr std::uint64_t mix(std::uint64_t value) {
  value = (value ^ (value >> 30U)) * kSpreadMore;
  value = (value ^ (value >> 27U)) * kSpread;
  return value ^ (value >> 31U);
}

}  // namespace

Shape shape_of(mqtt::TopicFilter filter) {
  Shape shape;
  std::string_view level;
  for (mqtt::TopicLevels levels = filter.levels(); levels.next(level);) {
    if (level == "#") {
      shape.open = true;
      break;
    }
    if (level == "+") {
      shape.too_deep = shape.too_deep || shape.length >= 64;
      shape.plus |= shape.length < 64 ? std::uint64_t{1} << shape.length : 0;
    }
    ++shape.length;
  }
  return shape;
}

void LevelFingerprints::read(TenantId tenant, std::string_view text, std::uint32_t levels_max) {
  tenant_ = tenant.value();
  sums_.resize(1);
  std::string_view level;
  for (mqtt::TopicLevels levels(text); length() < levels_max && levels.next(level);) {
    // The position is mixed in, so that one word hashes differently at different levels.
    const std::uint64_t here = mix(siphash(key_, as_bytes(level)) + length() * kSpread);
    sums_.push_back(sums_.back() + here);
  }
}

std::uint64_t LevelFingerprints::print(const Shape& shape) const {
  std::uint64_t literal = sums_[shape.length];
  for (std::uint64_t left = shape.plus; left != 0; left &= left - 1) {
    const auto at = static_cast<std::size_t>(std::countr_zero(left));
    literal -= sums_[at + 1] - sums_[at];
  }
  const std::uint64_t kind = mix(shape.plus + shape.length * kSpread + (shape.open ? 1 : 0));
  return std::max<std::uint64_t>(1, mix(literal + kind + tenant_ * kSpreadMore));
}

}  // namespace godwit::routing
