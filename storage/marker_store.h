// The interface to the end markers. Each group stores a few bytes beside the rows, so that a
// damaged end of the log is not mistaken for an unfinished write (P-13). cluster/replica defines
// what the bytes mean.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "base/bytes.h"
#include "storage/store.h"

namespace godwit::storage {

inline constexpr std::uint32_t kMarkerSlots = 1024;
inline constexpr std::size_t kMarkerBytesMax = 64;

// A marker has at most kMarkerBytesMax bytes, and its slot is below kMarkerSlots. One without bytes
// clears its slot.
struct Marker {
  std::uint32_t slot = 0;
  ByteView bytes;
};

// Thread: one thread writes. Markers are read at startup, before anything is written.
class MarkerStore {
 public:
  virtual ~MarkerStore() = default;

  // Returns the newest intact marker of the slot, or nothing if there is none. A write that a power
  // loss interrupts leaves the previous marker in place.
  [[nodiscard]] virtual std::optional<Bytes> read(std::uint32_t slot) const = 0;
  // With kYes, these markers and all earlier ones are on disk when the call returns. The call
  // cannot fail: a disk error ends the process.
  virtual void write(std::span<const Marker> markers, Sync sync) = 0;
};

}  // namespace godwit::storage
