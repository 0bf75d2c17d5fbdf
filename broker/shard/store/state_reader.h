// StateReader reads a shard's rows. An error cannot be handled in the middle of an entry, so the
// reader keeps it and the failed read returns nothing. The code that applies the entry checks
// error() before it trusts any result.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "broker/records/error.h"
#include "storage/reader.h"

namespace godwit::shard {

class StateReader {
 public:
  // `reader` is the overlay in front of the node's store. It outlives this object.
  explicit StateReader(const storage::Reader& reader) : reader_(reader) {}

  // Returns the value without its seal, or nothing if there is no such row or the read fails.
  [[nodiscard]] std::optional<Bytes> get(storage::Table table, ByteView key);

  // Calls `visit(key, value)` with the first row of a range, if there is one.
  template <class Visit>
  void first(storage::Table table, storage::KeyRange range, Visit visit) {
    const auto cursor = reader_.scan(table, std::move(range));
    if (const auto row = next(*cursor)) {
      visit(row->key, row->value);
    }
  }

  // Calls `visit(key, value)` with the rows of a range, as long as it returns true.
  template <class Visit>
  void read_while(storage::Table table, storage::KeyRange range, Visit visit) {
    const auto cursor = reader_.scan(table, std::move(range));
    for (auto row = next(*cursor); row && visit(row->key, row->value); row = next(*cursor)) {
    }
  }

  // Calls `visit(key, row)` with every row whose key begins with `prefix`, up to an error.
  template <class Value, class Visit>
  void read_all(storage::Table table, ByteView prefix,
                Result<Value, records::RecordError> (*decode)(ByteView), Visit visit) {
    read_some(table, {prefix, prefix, SIZE_MAX}, decode, std::move(visit));
  }
  struct Part {
    ByteView prefix;
    ByteView first;  // The key to begin at.
    std::size_t rows_max;
  };
  // Works like read_all(), for a part of the rows. Returns their number.
  template <class Value, class Visit>
  std::size_t read_some(storage::Table table, const Part& part,
                        Result<Value, records::RecordError> (*decode)(ByteView), Visit visit) {
    const auto cursor = reader_.scan(table, storage::with_prefix_from(part.prefix, part.first));
    return read_on(*cursor, part.rows_max, decode, std::move(visit));
  }
  // Does the same with the next rows of a cursor of rows().
  template <class Value, class Visit>
  std::size_t read_on(storage::Cursor& cursor, std::size_t rows_max,
                      Result<Value, records::RecordError> (*decode)(ByteView), Visit visit) {
    for (std::size_t count = 0; count < rows_max; ++count) {
      const auto row = next(cursor);
      auto value = row ? take(decode(row->value), row->key) : std::nullopt;
      if (!value) {
        return count;
      }
      visit(row->key, *std::move(value));
    }
    return rows_max;
  }

  // Returns a decoder's value. If decoding has failed, keeps the error and returns nothing.
  template <class Value>
  [[nodiscard]] std::optional<Value> take(Result<Value, records::RecordError> decoded,
                                          ByteView key) {
    if (!decoded) {
      note_undecoded(key, decoded.error());
      return std::nullopt;
    }
    return *std::move(decoded);
  }
  // Returns the rows, for reads whose failure must not stop the replica.
  [[nodiscard]] const storage::Reader& rows() const { return reader_; }
  // Notes the error that a required row is missing.
  void note_missing(ByteView key);

  // Returns the first error, or an empty text. The text names the row and its fault.
  [[nodiscard]] const std::string& error() const { return error_; }

 private:
  [[nodiscard]] std::optional<storage::Row> next(storage::Cursor& cursor);
  void note(std::string text);
  void note_undecoded(ByteView key, records::RecordError error);

  const storage::Reader& reader_;
  std::string error_;
};

}  // namespace godwit::shard
