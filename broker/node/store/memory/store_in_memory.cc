#include "broker/node/store/memory/store_in_memory.h"

#include <string>

#include "base/os/clocks.h"

namespace godwit::node {

StoreInMemory::StoreInMemory(std::uint16_t shard_count, std::size_t bytes_max, const Log& log)
    : shard_count_(shard_count),
      bytes_max_(bytes_max),
      log_(log),
      bytes_(metrics_.add({MetricKind::kGauge, "godwit_memory_store_bytes",
                           "Memory of the store of a node without a disk."})) {}

std::uint64_t StoreInMemory::time() const {
  return os::SystemWallClock().milliseconds_since_1970();
}

void StoreInMemory::write(std::span<const replica::CommitWork> works) {
  cycle_.run(works);
  bytes_.set(static_cast<std::int64_t>(rows_.memory_bytes()));
}

void StoreInMemory::judge_space(std::string_view content, bool cluster_is_full) {
  const auto bytes = static_cast<std::size_t>(bytes_.read());
  // Leaving the full state takes 10 % of room, so that the state does not flip with each write.
  const bool was_full = is_full_;
  is_full_ = bytes > bytes_max_ - (was_full ? bytes_max_ / 10 : 0);
  // All I/O threads read this word for each publish, so it is written only if it changes.
  if (const bool refuses = is_full_ || cluster_is_full;
      refuses != refuses_.load(std::memory_order_relaxed)) {
    refuses_.store(refuses, std::memory_order_relaxed);
  }
  if (is_full_ && !was_full) {
    log_.warn("memory_store_full",
              {{"bytes", std::to_string(bytes)},
               {"detail", std::string(content) +
                              " exceed limits.memory_budget_bytes; publishes at QoS 1 and 2 are "
                              "refused until there is room"}});
  } else if (was_full && !is_full_) {
    log_.info("memory_store_has_room", {{"bytes", std::to_string(bytes)}});
  }
}

}  // namespace godwit::node
