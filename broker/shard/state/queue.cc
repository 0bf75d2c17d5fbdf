#include "broker/shard/state/queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.h"
#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"
#include "storage/seal.h"

namespace godwit::shard {

using records::QueuePage;
using records::QueueRow;
using storage::Table;

const QueueRow* Queue::front(const QueueStore& store) {
  CHECK(!empty());
  if (reading_.empty() && stored_ > 0 && !read_page(store)) {
    return nullptr;
  }
  return reading_.empty() ? &unwritten_.front() : &reading_.front();
}

QueueRow Queue::pop(const QueueStore& store) {
  if (reading_.empty()) {
    return unwritten_.pop_front();
  }
  QueueRow row = reading_.pop_front();
  if (reading_.empty()) {
    store.writer.remove(Table::kQueue, store.keys.page(store.session, head_.page));
    head_ = {records::after(row.sequence), records::after(row.sequence)};
  }
  return row;
}

bool Queue::read_page(const QueueStore& store) {
  const Bytes from = store.keys.page(store.session, head_.page);
  std::optional<QueuePage> page;
  store.reader.first(Table::kQueue,
                     storage::with_prefix_from(store.keys.pages(store.session), from),
                     [&](ByteView key, ByteView value) {
                       head_.page = records::sequence_of(key);
                       page = store.reader.take(records::decode_page(value, head_.page), key);
                     });
  if (!page) {
    store.reader.note_missing(from);
    return false;
  }
  for (QueueRow& row : *page) {
    // Rows that have left the queue stay in their page until the page is removed.
    if (row.sequence >= head_.row) {
      reading_.push_back(std::move(row));
    }
  }
  if (reading_.empty() || reading_.size() > stored_) {
    store.reader.note_missing(from);
    reading_.clear();
    return false;
  }
  stored_ -= static_cast<std::uint32_t>(reading_.size());
  return true;
}

std::vector<QueueRow> Queue::peek(const QueueStore& store, std::size_t count) const {
  std::vector<QueueRow> rows(reading_.begin(), reading_.end());
  const std::size_t written = std::min(count, reading_.size() + stored_);
  while (rows.size() < written) {
    const records::QueueSequence first =
        rows.empty() ? head_.row : records::after(rows.back().sequence);
    const std::size_t before = rows.size();
    const auto is_new = [first](const QueueRow& row) { return row.sequence >= first; };
    store.reader.first(Table::kQueue,
                       storage::with_prefix_from(
                           store.keys.pages(store.session),
                           store.keys.page(store.session, rows.empty() ? head_.page : first)),
                       [&](ByteView key, ByteView value) {
                         auto read = records::decode_page(value, records::sequence_of(key));
                         std::ranges::copy_if(std::move(read).value_or(QueuePage()),
                                              std::back_inserter(rows), is_new);
                       });
    if (rows.size() == before) {
      return rows;
    }
  }
  for (const QueueRow* row = unwritten_.begin(); row != unwritten_.end() && rows.size() < count;
       ++row) {
    rows.push_back(*row);
  }
  rows.resize(std::min(rows.size(), count));
  return rows;
}

std::optional<std::vector<QueueRow>> Queue::peek_from(const QueueStore& store,
                                                      records::QueueSequence from,
                                                      std::size_t count) const {
  bool is_read = true;
  std::vector<QueueRow> rows;
  const auto take = [&](auto first, auto end) {
    for (; first != end && rows.size() < count; ++first) {
      if ((*first).sequence >= from) {
        from = records::after(rows.emplace_back(*first).sequence);
      }
    }
  };
  take(reading_.begin(), reading_.end());
  if (stored_ > 0 && rows.size() < count) {
    from = std::max({from, head_.page, head().row});
    // A key has the first sequence of its page, and sequences may have gaps.
    const std::uint64_t back_max = from.value() - head_.page.value();
    bool has_begun = false;
    const auto take_page = [&](ByteView key, ByteView value) {
      has_begun = has_begun || records::sequence_of(key) <= from;
      if (has_begun) {
        auto page = records::decode_page(value, records::sequence_of(key)).value_or(QueuePage());
        is_read = is_read && !page.empty();
        take(std::make_move_iterator(page.begin()), std::make_move_iterator(page.end()));
      }
      return has_begun && is_read && rows.size() < count;
    };
    for (std::uint64_t back = std::min<std::uint64_t>(kPageRowsMax, back_max); !has_begun;
         back += std::min(back, back_max - back)) {
      has_begun = back == back_max;
      const Bytes first =
          store.keys.page(store.session, records::QueueSequence(from.value() - back));
      store.reader.read_while(Table::kQueue,
                              storage::with_prefix_from(store.keys.pages(store.session), first),
                              take_page);
    }
  }
  take(std::ranges::lower_bound(unwritten_, from, {}, &QueueRow::sequence), unwritten_.end());
  return is_read && store.reader.error().empty() ? std::optional(std::move(rows)) : std::nullopt;
}

Queue::Head Queue::head() const {
  return reading_.empty() ? head_ : Head{head_.page, reading_.front().sequence};
}

void Queue::flush(const QueueStore& store, storage::Batch& to) {
  if (stored_ == 0 && reading_.empty() && !unwritten_.empty()) {
    head_ = {unwritten_.front().sequence, unwritten_.front().sequence};
  }
  while (!unwritten_.empty()) {
    const std::size_t count = std::min(unwritten_.size(), kPageRowsMax);
    QueuePage page;
    while (page.size() < count) {
      page.push_back(unwritten_.pop_front());
    }
    const Bytes key = store.keys.page(store.session, page.front().sequence);
    Bytes value = records::encode(page, page.front().sequence);
    storage::seal(key, value);
    store.writer.forget(Table::kQueue, key);  // Its rows may have left the queue and come back.
    to.put(Table::kQueue, key, value);
    stored_ += static_cast<std::uint32_t>(count);
    if (planted(Mutant::kOnePageWritten)) {
      unwritten_.clear();
    }
  }
}

}  // namespace godwit::shard
