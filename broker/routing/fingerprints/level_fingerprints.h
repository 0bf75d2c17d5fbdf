// Fingerprints ("prints") of topic filters let a topic find all matching filters with one lookup
// per *shape*. A shape says which levels are `+`, how many levels there are, and whether `#`
// follows (V. Srinivasan, S. Suri, G. Varghese, "Packet classification using tuple space search",
// 1999).
//
//   filter   site/+/machine/#   shape (length 3, + at 1, open)   print of site . machine
//   topic    site/7/machine/x   the same shape                   the same print
//
// Two filters may have the same print by chance, but a client cannot force that, because the levels
// go through a keyed hash. The class is pure; one table uses it as scratch space.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::routing {

struct Shape {
  std::uint64_t plus = 0;    // Bit n is set if level n is `+`.
  std::uint32_t length = 0;  // Number of levels, without `#`.
  bool open = false;         // The filter ends with `#`.
  bool too_deep = false;     // The filter has a `+` after level 63, so it has no print.
  friend bool operator==(const Shape&, const Shape&) = default;

  [[nodiscard]] bool is_exact() const { return plus == 0 && !open && !too_deep; }
};

[[nodiscard]] Shape shape_of(mqtt::TopicFilter filter);

class LevelFingerprints {
 public:
  explicit LevelFingerprints(const HashKey& key) : key_(key), sums_(1) {}

  void read(TenantId tenant, mqtt::TopicName topic) { read(tenant, topic.text(), UINT32_MAX); }
  // Reads a filter, hashing `+` like any other level; print(shape) leaves those levels out.
  void read(TenantId tenant, mqtt::TopicFilter filter, const Shape& shape) {
    read(tenant, filter.pattern(), shape.length);
  }

  // Returns the number of levels that were read.
  [[nodiscard]] std::uint32_t length() const {
    return static_cast<std::uint32_t>(sums_.size() - 1);
  }
  // Returns whether filters of this shape can match the topic that was read. Ignores the `$` rule.
  [[nodiscard]] bool fits(const Shape& shape) const {
    return shape.open ? shape.length <= length() : shape.length == length();
  }
  // Returns the print of the literal levels of a shape that fits. The print is never 0.
  [[nodiscard]] std::uint64_t print(const Shape& shape) const;

 private:
  void read(TenantId tenant, std::string_view text, std::uint32_t levels_max);

  HashKey key_;
  std::uint64_t tenant_ = 0;
  std::vector<std::uint64_t> sums_;  // Element n is the sum of the hashes of the first n levels.
};

}  // namespace godwit::routing
