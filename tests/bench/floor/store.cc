#include "tests/bench/floor/store.h"

#include <rocksdb/db.h>
#include <rocksdb/options.h>
#include <rocksdb/write_batch.h>

#include <cstdio>
#include <cstdlib>

namespace godwit::bench {
namespace {

// As in docs/internals/sessions.md, entries are written at once, and state a second or 8 MB later.
constexpr std::size_t kStateBytesMax = std::size_t{8} << 20;
constexpr std::chrono::seconds kStateAge{1};
constexpr std::uint64_t kMessagesPerPage = 64;
constexpr std::size_t kBytesInPage = 10;

enum Table : std::size_t { kDefault, kLog, kBodies, kQueues };

void check(const rocksdb::Status& status) {
  if (!status.ok()) {
    std::fprintf(stderr, "floor_relay: %s\n", status.ToString().c_str());
    std::abort();
  }
}

std::string key_of(std::uint64_t number) {
  std::string key(sizeof number, '\0');
  for (std::size_t i = key.size(); i > 0; --i) {
    key[i - 1] = static_cast<char>(number);
    number >>= 8;
  }
  return key;
}

rocksdb::Slice slice_of(std::span<const std::uint8_t> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

}  // namespace

Store::Store(const std::string& directory) : state_(std::make_unique<rocksdb::WriteBatch>()) {
  rocksdb::DBOptions options;
  options.create_if_missing = true;
  options.create_missing_column_families = true;
  options.max_background_jobs = 2;
  std::vector<rocksdb::ColumnFamilyDescriptor> tables;
  for (const char* name : {"default", "log", "bodies", "queues"}) {
    tables.emplace_back(name, rocksdb::ColumnFamilyOptions());
  }
  rocksdb::DB* database = nullptr;
  check(rocksdb::DB::Open(options, directory, tables, &tables_, &database));
  database_.reset(database);
}

Store::~Store() {
  for (rocksdb::ColumnFamilyHandle* table : tables_) {
    database_->DestroyColumnFamilyHandle(table);
  }
}

void Store::keep(std::span<const std::uint8_t> publish, bool waits) {
  entry_.append(reinterpret_cast<const char*>(publish.data()), publish.size());
  if (waits) {
    add_state(publish);
  }
}

void Store::add_state(std::span<const std::uint8_t> publish) {
  check(state_->Put(tables_[kBodies], key_of(waiting_), slice_of(publish)));
  page_.append(key_of(waiting_)).append(kBytesInPage - sizeof waiting_, '\0');
  if (++waiting_ % kMessagesPerPage == 0) {
    check(state_->Put(tables_[kQueues], key_of(waiting_), page_));
    page_.clear();
  }
}

void Store::commit() {
  if (entry_.empty()) {
    return;
  }
  if (state_->GetDataSize() >= kStateBytesMax || Clock::now() - state_written_ >= kStateAge) {
    write_state();
  }
  rocksdb::WriteOptions synced;
  synced.sync = true;
  check(database_->Put(synced, tables_[kLog], key_of(entries_++), entry_));
  entry_.clear();
}

// The state needs no sync: the next entry's sync covers it. Its entries may then leave the log.
void Store::write_state() {
  check(state_->DeleteRange(tables_[kLog], key_of(0), key_of(entries_)));
  check(database_->Write(rocksdb::WriteOptions(), state_.get()));
  state_->Clear();
  state_written_ = Clock::now();
}

}  // namespace godwit::bench
