// Keys are byte strings, ordered as by memcmp. Numbers in keys are big-endian.
//
// Thread: any.
#pragma once

#include <compare>

#include "base/bytes.h"

namespace godwit::storage {

[[nodiscard]] std::strong_ordering compare(ByteView left, ByteView right);

struct KeyLess {
  using is_transparent = void;
  bool operator()(ByteView left, ByteView right) const { return std::is_lt(compare(left, right)); }
};

// The keys from `first` up to but not including `end`. An empty `end` means no upper bound.
struct KeyRange {
  Bytes first;
  Bytes end;
  // A scan of such a range may be long and is seldom repeated, so a store need not cache its rows.
  bool is_read_once = false;

  [[nodiscard]] bool contains(ByteView key) const;
};

// Returns the range of all keys that begin with `prefix`.
[[nodiscard]] KeyRange with_prefix(ByteView prefix);
// Returns the part of that range from `first` on. `first` must begin with `prefix` too.
[[nodiscard]] KeyRange with_prefix_from(ByteView prefix, ByteView first);

}  // namespace godwit::storage
