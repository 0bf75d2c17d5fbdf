// EngineCounts keeps the few of RocksDB's statistics that the store reads. RocksDB's own class has
// 64 KiB of histograms for each core of the machine, and at least 512 KiB.
#pragma once

#include <rocksdb/statistics.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

namespace godwit::storage::rocks {

// A ticker that is not in `kKept` always reads 0. Thread: any.
class EngineCounts final : public rocksdb::Statistics {
 public:
  EngineCounts() { set_stats_level(rocksdb::StatsLevel::kExceptHistogramOrTimers); }

  [[nodiscard]] std::uint64_t getTickerCount(std::uint32_t ticker) const override {
    const std::size_t at = index_of(ticker);
    return at < kKept.size() ? counts_.at(at).load(std::memory_order_relaxed) : 0;
  }
  void recordTick(std::uint32_t ticker, std::uint64_t count) override {
    if (const std::size_t at = index_of(ticker); at < kKept.size()) {
      counts_.at(at).fetch_add(count, std::memory_order_relaxed);
    }
  }
  void setTickerCount(std::uint32_t ticker, std::uint64_t count) override {
    if (const std::size_t at = index_of(ticker); at < kKept.size()) {
      counts_.at(at).store(count, std::memory_order_relaxed);
    }
  }
  std::uint64_t getAndResetTickerCount(std::uint32_t ticker) override {
    const std::size_t at = index_of(ticker);
    return at < kKept.size() ? counts_.at(at).exchange(0, std::memory_order_relaxed) : 0;
  }

  [[nodiscard]] bool HistEnabledForType(std::uint32_t /*type*/) const override { return false; }
  void recordInHistogram(std::uint32_t /*type*/, std::uint64_t /*value*/) override {}
  void histogramData(std::uint32_t /*type*/, rocksdb::HistogramData* data) const override {
    *data = {};
  }

 private:
  static constexpr std::array<std::uint32_t, 6> kKept = {
      rocksdb::BLOCK_CACHE_HIT, rocksdb::BLOCK_CACHE_MISS, rocksdb::BLOCK_CACHE_BYTES_WRITE,
      rocksdb::WAL_FILE_SYNCED, rocksdb::NUMBER_KEYS_READ, rocksdb::NUMBER_DB_SEEK};

  static std::size_t index_of(std::uint32_t ticker) {
    return static_cast<std::size_t>(std::ranges::find(kKept, ticker) - kKept.begin());
  }

  std::array<std::atomic<std::uint64_t>, kKept.size()> counts_{};
};

}  // namespace godwit::storage::rocks
