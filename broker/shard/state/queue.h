// A Queue holds the messages that wait for one session, in order. The newest are in memory until
// the state is written. Then they are pages in the store, which are read back one by one when they
// are needed. Each page is found by its key, so no read scans over removed rows.
//
//   front ──► rows of the page that is being read │ pages in the store │ rows not written ◄── back
//
// The session owns its queue, which is used on the shard's thread.
#pragma once

#include "base/containers/fifo.h"
#include "broker/records/rows/keys.h"
#include "broker/records/rows/row.h"
#include "broker/shard/store/state_reader.h"
#include "broker/shard/store/state_writer.h"

namespace godwit::shard {

inline constexpr std::size_t kPageRowsMax = 64;

// The parts of the shard that a queue needs for one call.
struct QueueStore {
  const records::Keys& keys;
  StateReader& reader;
  StateWriter& writer;
  records::SessionNumber session;
};

class Queue {
 public:
  // The start of the stored rows. `page` is the sequence in the key of the first page, or a lower
  // one. `row` is the first row of that page that is still in the queue.
  struct Head {
    records::QueueSequence page{1};
    records::QueueSequence row{1};
  };
  Queue() = default;
  // Restores a queue of `stored` rows, which are all in the store.
  Queue(std::uint32_t stored, Head head) : stored_(stored), head_(head) {}

  [[nodiscard]] bool empty() const { return size() == 0; }
  [[nodiscard]] std::size_t size() const { return reading_.size() + stored_ + unwritten_.size(); }

  void push(records::QueueRow row) { unwritten_.push_back(std::move(row)); }
  // Returns null if the row cannot be read; the reader keeps the error. The queue must not be
  // empty.
  [[nodiscard]] const records::QueueRow* front(const QueueStore& store);
  // Removes the first row. Call front() before it.
  records::QueueRow pop(const QueueStore& store);
  // Returns the first `count` rows and changes nothing. A failed read ends the result early.
  [[nodiscard]] std::vector<records::QueueRow> peek(const QueueStore& store,
                                                    std::size_t count) const;
  // Returns up to `count` rows from this sequence on, without reading all pages before them. The
  // result is empty only behind the last row, and nothing means a failed read.
  [[nodiscard]] std::optional<std::vector<records::QueueRow>> peek_from(const QueueStore& store,
                                                                        records::QueueSequence from,
                                                                        std::size_t count) const;

  // Writes the rows that are only in memory as pages.
  void flush(const QueueStore& store, storage::Batch& to);
  // Returns the head, which must be written together with the pages.
  [[nodiscard]] Head head() const;

 private:
  [[nodiscard]] bool read_page(const QueueStore& store);

  // The remaining rows of the page at `head_`. The page is removed with its last row.
  Fifo<records::QueueRow> reading_;
  std::uint32_t stored_ = 0;  // Rows in pages that are not read yet.
  Head head_;
  Fifo<records::QueueRow> unwritten_;
};

}  // namespace godwit::shard
