#include "broker/admin/api/history/plot.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/encoding/split.h"
#include "base/encoding/whole_number.h"
#include "broker/admin/json.h"

namespace godwit::admin {
namespace {

std::optional<double> finite_number(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n+"), text.size()));
  text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
  double number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  const bool is_valid = error == std::errc() && end == text.end() && std::isfinite(number);
  return is_valid ? std::optional(number) : std::nullopt;
}

const Json* member_of_json(const Json& json, std::string_view name) {
  if (json.is_object()) {
    const auto found = json.find(std::string(name));
    return found == json.end() ? nullptr : &*found;
  }
  const std::size_t index = whole_number<std::size_t>(name).value_or(SIZE_MAX);
  return json.is_array() && index < json.size() ? &json[index] : nullptr;
}

}  // namespace

std::optional<double> number_in_payload(std::string_view payload, std::string_view field) {
  constexpr std::size_t kParsedBytesMax = std::size_t{64} << 10U;
  if (const auto number = field.empty() ? finite_number(payload) : std::nullopt) {
    return number;
  }
  const auto json = payload.size() <= kParsedBytesMax ? parse_json(payload) : std::nullopt;
  // A name may have a dot itself.
  const Json* value = json ? member_of_json(*json, field) : nullptr;
  if (json && (value == nullptr || field.empty())) {
    value = &*json;
    for (const std::string_view name : split(field, '.')) {
      value = value == nullptr ? nullptr : member_of_json(*value, name);
    }
  }
  if (value == nullptr || value->is_string()) {
    return value == nullptr ? std::nullopt : finite_number(value->get<std::string>());
  }
  if (value->is_boolean()) {
    return value->get<bool>() ? 1 : 0;
  }
  return value->is_number() ? std::optional(value->get<double>()) : std::nullopt;
}

void Plot::append(const PlotBucket& bucket) {
  if (buckets_.empty() ||
      bucket.time_milliseconds / width_ > buckets_.back().time_milliseconds / width_) {
    buckets_.push_back(bucket);
    return;
  }
  PlotBucket& last = buckets_.back();
  last.count += bucket.count;
  last.min = std::min(last.min, bucket.min);
  last.max = std::max(last.max, bucket.max);
  // A sum of large values would be infinite.
  const double share = static_cast<double>(bucket.count) / static_cast<double>(last.count);
  last.mean = std::clamp(last.mean * (1 - share) + bucket.mean * share, last.min, last.max);
}

void Plot::add(std::uint64_t time_milliseconds, double value) {
  append({time_milliseconds, 1, value, value, value});
  while (buckets_.size() > kBucketsMax) {
    width_ *= 2;
    for (const PlotBucket& one : std::exchange(buckets_, {})) {
      append(one);
    }
  }
}

}  // namespace godwit::admin
