// A Plot reduces any number of values over time to a few hundred buckets. The code is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace godwit::admin {

// Returns the finite number that a payload is, or that its JSON has in the field. A field such as
// `a.b.0` names a path. Booleans are 0 and 1, and a string counts if it is a number.
[[nodiscard]] std::optional<double> number_in_payload(std::string_view payload,
                                                      std::string_view field);

struct PlotBucket {
  std::uint64_t time_milliseconds = 0;  // That of its first value.
  std::uint64_t count = 0;
  double min = 0;
  double mean = 0;
  double max = 0;
};

class Plot {
 public:
  static constexpr std::size_t kBucketsMax = 500;

  // The times must not fall.
  void add(std::uint64_t time_milliseconds, double value);
  [[nodiscard]] const std::vector<PlotBucket>& buckets() const { return buckets_; }
  [[nodiscard]] std::uint64_t bucket_milliseconds() const { return width_; }

 private:
  void append(const PlotBucket& bucket);

  std::vector<PlotBucket> buckets_;
  std::uint64_t width_ = 1;
};

}  // namespace godwit::admin
