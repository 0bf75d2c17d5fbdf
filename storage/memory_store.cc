#include "storage/memory_store.h"

#include <iterator>
#include <numeric>

namespace godwit::storage {
namespace {

using Tables = MemoryStore::Tables;

class MemoryCursor final : public Cursor {
 public:
  MemoryCursor(std::shared_ptr<const Tables> tables, Table table, KeyRange range)
      : tables_(std::move(tables)),
        range_(std::move(range)),
        at_(tables_->at(place(table)).lower_bound(ByteView(range_.first))),
        end_(tables_->at(place(table)).end()) {}

  Result<std::optional<Row>, StorageError> next() override {
    if (at_ == end_ || !range_.contains(at_->first)) {
      return std::nullopt;
    }
    const Row row{at_->first, at_->second};
    ++at_;
    return std::optional(row);
  }

 private:
  std::shared_ptr<const Tables> tables_;
  KeyRange range_;
  MemoryStore::Rows::const_iterator at_;
  MemoryStore::Rows::const_iterator end_;
};

class MemorySnapshot final : public Reader {
 public:
  explicit MemorySnapshot(std::shared_ptr<const Tables> tables) : tables_(std::move(tables)) {}

  Result<std::optional<Bytes>, StorageError> get(Table table, ByteView key) const override {
    const MemoryStore::Rows& rows = tables_->at(place(table));
    const auto found = rows.find(key);
    return found == rows.end() ? std::nullopt : std::optional(found->second);
  }
  std::unique_ptr<Cursor> scan(Table table, KeyRange range) const override {
    return std::make_unique<MemoryCursor>(tables_, table, std::move(range));
  }

 private:
  std::shared_ptr<const Tables> tables_;
};

}  // namespace

Result<std::optional<Bytes>, StorageError> MemoryStore::get(Table table, ByteView key) const {
  return MemorySnapshot(tables_).get(table, key);
}

std::unique_ptr<Cursor> MemoryStore::scan(Table table, KeyRange range) const {
  return std::make_unique<MemoryCursor>(tables_, table, std::move(range));
}

std::unique_ptr<Reader> MemoryStore::snapshot() const {
  return std::make_unique<MemorySnapshot>(tables_);
}

void MemoryStore::write(const Batch& batch, Sync /*sync*/) {
  if (tables_.use_count() > 1) {
    tables_ = std::make_shared<Tables>(*tables_);
  }
  batch.for_each([&](const Change& one) { change(one); });
}

void MemoryStore::change(const Change& change) {
  Rows& rows = tables_->at(place(change.table));
  std::size_t& bytes = size_bytes_.at(place(change.table));
  const auto first = rows.lower_bound(change.key);
  auto end = first;  // The rows from `first` to `end` are removed or replaced.
  if (change.kind == ChangeKind::kRemoveRange) {
    end = std::is_lt(compare(change.key, change.value)) ? rows.lower_bound(change.value) : first;
  } else if (first != rows.end() && std::is_eq(compare(first->first, change.key))) {
    end = std::next(first);
  }
  for (auto row = first; row != end; row = rows.erase(row)) {
    bytes -= row->first.size() + row->second.size();
  }
  if (change.kind == ChangeKind::kPut) {
    rows.emplace_hint(end, Bytes(change.key.begin(), change.key.end()),
                      Bytes(change.value.begin(), change.value.end()));
    bytes += change.key.size() + change.value.size();
  }
}

std::size_t MemoryStore::size_bytes() const {
  return std::accumulate(size_bytes_.begin(), size_bytes_.end(), std::size_t{0});
}

std::size_t MemoryStore::memory_bytes(Table table) const {
  // A row has a node of the tree, and its key and value are rounded up by the allocator.
  constexpr std::size_t kRowOverheadBytes = 112;
  return size_bytes_.at(place(table)) + tables_->at(place(table)).size() * kRowOverheadBytes;
}

std::size_t MemoryStore::memory_bytes() const {
  std::size_t bytes = 0;
  for (std::size_t table = 0; table < kTables; ++table) {
    bytes += memory_bytes(static_cast<Table>(table));
  }
  return bytes;
}

}  // namespace godwit::storage
