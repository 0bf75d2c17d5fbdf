// An in-memory implementation of MarkerStore.
#pragma once

#include <map>

#include "storage/marker_store.h"

namespace godwit::storage {

// Only one thread may use it.
class MemoryMarkerStore final : public MarkerStore {
 public:
  [[nodiscard]] std::optional<Bytes> read(std::uint32_t slot) const override;
  void write(std::span<const Marker> markers, Sync sync) override;

  // Simulates a power loss, which discards all unsynced markers.
  void lose_power() { markers_ = synced_; }

 private:
  std::map<std::uint32_t, Bytes> markers_;
  std::map<std::uint32_t, Bytes> synced_;
};

}  // namespace godwit::storage
