// Writes the minimum of rows that a durable broker needs, in the store that Godwit uses: one synced
// batch for all messages of a turn, and later, unsynced, the state of the waiting messages. Nothing
// is ever read again.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "tests/bench/floor/keeper.h"

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
class WriteBatch;
}  // namespace rocksdb

namespace godwit::bench {

class Store final : public Keeper {
 public:
  explicit Store(const std::string& directory);
  ~Store() override;
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  void keep(std::span<const std::uint8_t> publish, bool waits) override;
  void commit() override;

 private:
  using Clock = std::chrono::steady_clock;

  void add_state(std::span<const std::uint8_t> publish);
  void write_state();

  std::unique_ptr<rocksdb::DB> database_;
  std::vector<rocksdb::ColumnFamilyHandle*> tables_;  // The database closes them.
  std::string entry_;                                 // A log entry: all publishes of a turn.
  std::uint64_t entries_ = 0;
  std::uint64_t waiting_ = 0;
  std::string page_;  // A queue page: a few bytes for each message.
  std::unique_ptr<rocksdb::WriteBatch> state_;
  Clock::time_point state_written_ = Clock::now();
};

}  // namespace godwit::bench
