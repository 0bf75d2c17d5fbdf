// FingerprintTable maps fingerprints of filters to destinations. An entry (`wishes`) holds one
// destination's interest in one filter. Five entries fit in a cache line, so a lookup costs one
// line whether it hits or misses.
//
// The table grows and shrinks by one line at a time (linear_hash.h), so it never pauses to rehash
// ten million filters. The class is pure; one route table owns it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "base/containers/growing_blocks.h"
#include "base/ids.h"
#include "broker/routing/slab.h"

namespace godwit::routing {

class FingerprintTable {
 public:
  // The number of a destination; it is below kDestinationsMax.
  using Number = std::uint32_t;
  static constexpr Number kDestinationsMax = 1U << 24U;

  // Increments the count of this destination's entry for `print`. Returns true if the entry is new.
  bool add(std::uint64_t print, Number destination);
  enum class Removed : std::uint8_t { kNothing, kOneOfSeveral, kLast };
  Removed remove(std::uint64_t print, Number destination);
  // Removes all entries of a destination, which has at most `count`. It may read the whole table.
  void remove_all(Number destination, std::size_t count);

  // Loads the line of `print` into the CPU cache. Call it some time before for_each().
  void prefetch(std::uint64_t print) const {
    if (lines_.size() > 0) {
      __builtin_prefetch(&lines_[line_of(print)]);
    }
  }
  template <class Visit>
  void for_each(std::uint64_t print, Visit visit) const {
    if (lines_.size() == 0) {
      return;
    }
    for (const Line* at = &lines_[line_of(print)]; at != nullptr; at = behind(*at)) {
      for (std::size_t i = 0; i < kPlaces; ++i) {
        if (at->prints[i] == print) {
          visit(at->wishes[i] >> kCountBits);
        }
      }
    }
  }

  // Returns the number of distinct (print, destination) pairs.
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] std::size_t bytes() const { return (lines_.size() + more_count_) * sizeof(Line); }

 private:
  static constexpr std::size_t kPlaces = 5;
  static constexpr unsigned kCountBits = 8;
  static constexpr std::uint32_t kCountMax = (1U << kCountBits) - 1;

  struct LineTag;
  using LineIndex = StrongId<LineTag, std::uint32_t>;  // 0: none.
  struct alignas(64) Line {
    // 0 means free. The used slots of a chain are at its front.
    std::array<std::uint64_t, kPlaces> prints{};
    std::array<std::uint32_t, kPlaces> wishes{};  // Destination number and reference count.
    LineIndex next{};                             // Overflow line in more_, if this line is full.
  };
  static_assert(sizeof(Line) == 64);
  struct Place {
    Line* line = nullptr;
    std::size_t at = 0;
  };

  [[nodiscard]] const Line* behind(const Line& at) const {
    return at.next == LineIndex{} ? nullptr : &more_[at.next];
  }
  [[nodiscard]] std::size_t line_of(std::uint64_t print) const;
  [[nodiscard]] Place find(std::uint64_t print, Number destination);
  void put(std::uint64_t print, std::uint32_t wish);
  void take_out(std::uint64_t print, Place from);
  // Moves the entries of a line and of its overflow lines into dealt_, for the caller to reinsert.
  void deal(std::size_t number);
  // Returns true if a line or one of its overflow lines has an entry of `destination`.
  [[nodiscard]] bool holds(std::size_t number, Number destination) const;
  [[nodiscard]] bool is_sparse() const;
  void grow();
  void shrink();

  GrowingBlocks<Line> lines_;
  Slab<Line, LineIndex> more_;  // Overflow lines of the lines that are full.
  std::size_t more_count_ = 0;
  std::size_t size_ = 0;
  // The part of each reference count that exceeds kCountMax.
  std::map<std::pair<std::uint64_t, Number>, std::uint64_t> beyond_count_;
  std::vector<std::pair<std::uint64_t, std::uint32_t>> dealt_;  // Scratch space.
};

}  // namespace godwit::routing
