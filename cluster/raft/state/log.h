// The log of one replica: the entries in memory, and how far it is durable, committed and applied.
//
//        on disk only    |               in memory                    |
//   ─────────────────────┼────────────┬───────────┬──────────────────┤
//   first_on_disk     memory_start  applied     commit   durable     last
//                        (any order of commit and durable; applied <= both)
//
// Applied entries are dropped from memory when the cache is full. The log tracks each persist
// request until it is durable, so that entries truncated in the meantime do not count as durable.
//
// The replica owns this object and uses it on its thread.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "cluster/raft/types/entry.h"
#include "cluster/raft/types/ids.h"

namespace godwit::raft {

class Log {
 public:
  // `start` is the newest applied entry. `entries` are the durable entries after it.
  Log(LogPosition start, LogIndex first_on_disk, std::vector<Entry> entries);

  // --- queries ---------------------------------------------------------------------------------

  [[nodiscard]] LogPosition last() const;
  [[nodiscard]] LogIndex commit() const { return commit_; }
  [[nodiscard]] LogIndex durable() const { return durable_; }
  [[nodiscard]] LogIndex applied() const { return applied_; }
  // Returns the newest entry that has been dropped from memory, or position 0.
  [[nodiscard]] LogPosition memory_start() const { return start_; }
  [[nodiscard]] LogIndex first_on_disk() const { return first_on_disk_; }
  [[nodiscard]] std::size_t memory_bytes() const { return memory_bytes_; }
  [[nodiscard]] std::size_t uncommitted_bytes() const { return uncommitted_bytes_; }

  // Returns nothing if `index` is before memory_start() or after the last entry.
  [[nodiscard]] std::optional<Term> term_at(LogIndex index) const;
  [[nodiscard]] bool matches(LogPosition position) const {
    return term_at(position.index) == position.term;
  }
  // Returns the last position at or before `index` whose term is at most `term`. The search stops
  // at memory_start().
  [[nodiscard]] LogPosition last_not_after(LogIndex index, Term term) const;
  // Returns the entries from `first` on, which must be in memory. The limits do not apply to the
  // first entry.
  [[nodiscard]] std::vector<Entry> entries_from(LogIndex first, std::size_t entries_max,
                                                std::size_t bytes_max) const;

  // --- changes ---------------------------------------------------------------------------------

  // The entry must directly follow the last entry.
  void append(Entry entry);
  // `index` must be above the commit index.
  void truncate_from(LogIndex index);
  // Drops all entries and restarts the log after `last`.
  void reset(LogPosition last);
  // Raises the commit index and never lowers it. `index` must not be after the last entry.
  void commit_to(LogIndex index);

  // --- durability ------------------------------------------------------------------------------

  // An entry is "unasked" until it is taken for a persist request, which happens once.
  [[nodiscard]] bool has_unasked() const { return asked_ < last().index; }
  [[nodiscard]] std::vector<Entry> take_unasked();
  // Records a persist request. All entries so far are in this request or in an earlier one.
  void requested(PersistNumber number);
  // Returns whether `durable` moved.
  bool persisted(PersistNumber number);
  // Returns whether any persist request is not durable yet.
  [[nodiscard]] bool requests_pending() const { return !requests_.empty(); }

  // --- applying --------------------------------------------------------------------------------

  // Returns whether any entry is committed and durable but not taken yet.
  [[nodiscard]] bool has_committed() const { return applied_ < apply_limit(); }
  [[nodiscard]] std::vector<Entry> take_committed(std::size_t bytes_max);
  // Drops applied entries from memory until the rest fits `cache_bytes_max`.
  void trim(std::size_t cache_bytes_max);
  void compacted(LogIndex index);

 private:
  struct Request {
    PersistNumber number;
    LogIndex last;  // Last entry of this or an earlier request that is still in the log.
  };

  [[nodiscard]] LogIndex apply_limit() const;
  [[nodiscard]] const Entry& entry(LogIndex index) const;

  LogPosition start_;
  LogIndex first_on_disk_;
  std::deque<Entry> entries_;  // From start_.index + 1 on.
  LogIndex commit_;
  LogIndex durable_;
  LogIndex applied_;
  LogIndex asked_;
  std::deque<Request> requests_;
  std::size_t memory_bytes_ = 0;
  std::size_t uncommitted_bytes_ = 0;
};

}  // namespace godwit::raft
