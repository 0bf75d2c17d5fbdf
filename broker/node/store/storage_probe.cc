#include "broker/node/store/storage_probe.h"

namespace godwit::node {
namespace {

constexpr auto kCounter = MetricKind::kCounter;
constexpr auto kGauge = MetricKind::kGauge;

Metric* cycles(MetricSheet& sheet, std::string_view synced) {
  return &sheet.add({kCounter, "godwit_commit_cycles_total",
                     "Writes to the store, each for everything that had gathered", "synced",
                     synced});
}

void set(Metric* metric, std::uint64_t value) { metric->set(static_cast<std::int64_t>(value)); }

}  // namespace

CommitProbe::CommitProbe(MetricSheet& sheet)
    : synced_cycles_(cycles(sheet, "yes")),
      unsynced_cycles_(cycles(sheet, "no")),
      entries_(&sheet.add(
          {kCounter, "godwit_commit_entries_total", "Entries of logs written to the store"})),
      bytes_(&sheet.add({kCounter, "godwit_commit_bytes_total", "Bytes written to the store"})),
      synced_nanoseconds_(&sheet.add({.kind = kCounter,
                                      .name = "godwit_commit_synced_seconds_total",
                                      .help = "Time that synced writes took",
                                      .scale = 1e-9})) {}

StoreProbe::StoreProbe(MetricSheet& sheet)
    : free_bytes_(
          &sheet.add({kGauge, "godwit_store_free_bytes", "Free space of the store's disk"})),
      reserve_bytes_(&sheet.add({kGauge, "godwit_store_reserve_bytes",
                                 "Free space below which publishes at QoS 1 and 2 are refused"})),
      low_(&sheet.add(
          {kGauge, "godwit_store_space_low", "1 while they are refused for want of space"})),
      table_bytes_(&sheet.add({kGauge, "godwit_store_table_bytes", "Size of the table files"})),
      log_bytes_(&sheet.add({kGauge, "godwit_store_log_bytes", "Size of the write-ahead log"})),
      memtable_bytes_(&sheet.add(
          {kGauge, "godwit_store_memtable_bytes", "Memory of rows that are in no table file yet"})),
      cache_bytes_(&sheet.add({kGauge, "godwit_store_cache_bytes",
                               "Memory of the store: rows that were read, and memtables"})),
      compaction_bytes_(&sheet.add({kGauge, "godwit_store_pending_compaction_bytes",
                                    "What is to be rewritten until reads are fast again"})),
      slowdowns_(&sheet.add(
          {kCounter, "godwit_store_slowdowns_total", "Times that writes began to be slowed"})),
      stops_(&sheet.add({kCounter, "godwit_store_stops_total", "Times that writes were stopped"})),
      read_bytes_(&sheet.add({kCounter, "godwit_store_read_bytes_total",
                              "Bytes of tables that were read because they were not in memory"})) {}

void StoreProbe::measured(const storage::rocks::FreeSpace& space, bool low) {
  set(free_bytes_, space.free_bytes);
  set(reserve_bytes_, space.watermark_bytes);
  low_->set(low ? 1 : 0);
}

void StoreProbe::measured(const storage::rocks::Stats& stats) {
  set(table_bytes_, stats.table_file_bytes);
  set(log_bytes_, stats.log_file_bytes);
  set(memtable_bytes_, stats.memtable_bytes);
  set(cache_bytes_, stats.block_cache_bytes);
  set(compaction_bytes_, stats.pending_compaction_bytes);
  set(slowdowns_, stats.slowdowns);
  set(stops_, stats.stops);
  set(read_bytes_, stats.read_bytes);
}

}  // namespace godwit::node
