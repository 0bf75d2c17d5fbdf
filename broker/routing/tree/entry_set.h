// The subscribers of one filter, as a set of (key, value) pairs. Key and value are four bytes each.
//
// The set has three forms, because almost all filters have one subscriber and a few have a hundred
// thousand. A single entry is stored in the tree's node. A few entries are an array that is
// searched linearly. Many entries are an array with a hash from key to position, so adding and
// removing take constant time while a fan-out still walks an array. The last entry replaces a
// removed entry, so the set has no order.
//
// The classes are pure; one FilterTree owns the objects and uses them on its thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/ids.h"
#include "broker/routing/slab.h"

namespace godwit::routing {

// The two largest keys are reserved: they mark an EntrySet as empty or as having a list.
struct Entry {
  std::uint32_t key = 0;
  std::uint32_t value = 0;
};

// Maps a key to its position in an array of entries, by open addressing with linear probing. The
// broker assigns the keys sequentially, so the hash needs no secret.
class PositionIndex {
 public:
  static constexpr std::uint32_t kAbsent = UINT32_MAX;

  [[nodiscard]] bool active() const { return !slots_.empty(); }
  void build(std::span<const Entry> entries);
  void drop() { slots_ = {}; }
  [[nodiscard]] std::size_t bytes() const { return slots_.capacity() * sizeof(std::uint32_t); }

  [[nodiscard]] std::uint32_t find(std::span<const Entry> entries, std::uint32_t key) const;
  // Indexes the last entry, which the caller has just appended.
  void added(std::span<const Entry> entries);
  // Removes the entry at `position` from the index and from `entries`; the last entry moves there.
  void remove(std::vector<Entry>& entries, std::uint32_t position);

 private:
  [[nodiscard]] std::size_t home(std::uint32_t key) const;
  [[nodiscard]] std::size_t slot_of(std::span<const Entry> entries, std::uint32_t key) const;

  std::vector<std::uint32_t> slots_;  // The size is a power of two, at least twice the entries.
};

struct EntryList;
struct EntryListTag;
using EntryListIndex = StrongId<EntryListTag, std::uint32_t>;

// An EntrySet takes eight bytes in a node. The pool that added its entries gives access to them.
class EntrySet {
 public:
  [[nodiscard]] bool empty() const { return only_.key == kNoEntry; }

 private:
  friend class EntryPool;
  static constexpr std::uint32_t kNoEntry = UINT32_MAX;
  static constexpr std::uint32_t kList = UINT32_MAX - 1;

  [[nodiscard]] bool has_list() const { return only_.key == kList; }
  // Requires a set without a list.
  [[nodiscard]] bool is_only(std::uint32_t key) const { return only_.key == key; }

  Entry only_{.key = kNoEntry, .value = 0};  // With a list, `value` is the list's index.
};
static_assert(sizeof(EntrySet) == 8);

struct EntryList {
  std::vector<Entry> entries;
  PositionIndex positions;
  EntryListIndex next;

  [[nodiscard]] std::size_t bytes() const {
    return sizeof(EntryList) + entries.capacity() * sizeof(Entry) + positions.bytes();
  }
};

class EntryPool {
 public:
  [[nodiscard]] std::span<const Entry> entries(const EntrySet& set) const;
  // Returns null if `key` is not in the set. The pointer is valid until the set changes.
  [[nodiscard]] std::uint32_t* find(EntrySet& set, std::uint32_t key);
  // Adds the entry or replaces the value of its key. Returns the old value; none for a new entry.
  std::optional<std::uint32_t> put(EntrySet& set, Entry entry);
  // Returns true if `key` was in the set.
  bool erase(EntrySet& set, std::uint32_t key);
  // Returns the size of the lists. An entry that is stored in the EntrySet itself is not counted.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  [[nodiscard]] EntryList& list(const EntrySet& set) {
    return lists_[EntryListIndex{set.only_.value}];
  }
  void make_list(EntrySet& set, Entry second);
  void append(EntryList& its_list, Entry entry);
  void take_out(EntrySet& set, EntryList& its_list, std::uint32_t position);
  static void shrink(EntryList& its_list);

  Slab<EntryList, EntryListIndex> lists_;
  std::size_t bytes_ = 0;
};

}  // namespace godwit::routing
