// Routes say which topics cross a connector in each direction, how their prefixes change, and at
// which QoS. They come from `out`, `in` and the two prefixes, or from `topics`. The code is pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/connector/definition.h"
#include "broker/mqtt/types/types.h"

namespace godwit::connector {

struct Route {
  std::string pattern;
  bool is_out = false;
  bool is_in = false;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;  // QoS 2 crosses as QoS 1.
  std::string local_prefix = {};
  std::string remote_prefix = {};
};

// Removes the first word and the blanks behind it. A word may stand in double quotes.
[[nodiscard]] std::string_view take_word(std::string_view& text);
// Reads PATTERN out|in|both QOS [LOCAL_PREFIX [REMOTE_PREFIX]].
[[nodiscard]] Result<Route> parse_route(std::string_view text);

// A Way is one direction of a route.
struct Way {
  std::string filter;  // It begins with `from`.
  std::string from;
  std::string to;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
};

// This is how one topic crosses. The views point into the Routes.
struct Crossing {
  std::string_view from;
  std::string_view to;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;

  // Returns the topic with `to` in place of `from`. A topic without `from` only gains `to`.
  [[nodiscard]] std::string moved(std::string_view topic) const;
};

class Routes {
 public:
  // Routes that cannot be read are left out. Only a bridge has ways in.
  explicit Routes(const Definition& definition);

  [[nodiscard]] const std::vector<Way>& out() const { return out_; }
  [[nodiscard]] const std::vector<Way>& in() const { return in_; }
  // The first matching way gives the prefixes, and the highest QoS of all counts.
  [[nodiscard]] Crossing outward(std::string_view topic) const;
  [[nodiscard]] Crossing inward(std::string_view topic) const;
  // Says whether a message that goes out can come in again.
  [[nodiscard]] bool overlap() const;

 private:
  std::vector<Way> out_;
  std::vector<Way> in_;
  std::string local_prefix_;  // These two are for a definition without `topics`.
  std::string remote_prefix_;
  bool has_topics_;
  bool is_local_;
};

// Says whether the filter, which may be shared, matches the topic. The filter is valid.
[[nodiscard]] bool brings(std::string_view filter, std::string_view topic);
// Says whether a topic can match both filters, which may be shared or invalid.
[[nodiscard]] bool filters_overlap(std::string_view one, std::string_view other);

}  // namespace godwit::connector
