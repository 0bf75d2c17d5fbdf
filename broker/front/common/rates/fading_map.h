// A FadingMap keeps each entry until its deadline. A full map gives up the entry that would have
// ended first. One thread at a time may use it. The class is pure.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <utility>
#include <variant>

#include "base/time.h"

namespace godwit::front {

template <class Key, class Value = std::monostate>
class FadingMap {
 public:
  struct Entry {
    Instant until;
    Value value = {};
  };

  explicit FadingMap(std::size_t size_max) : size_max_(size_max) {}

  // Returns null if there is no entry, or if it has ended.
  [[nodiscard]] const Entry* find(const Key& key, Instant now) const {
    const auto found = entries_.find(key);
    return found == entries_.end() || found->second.until <= now ? nullptr : &found->second;
  }
  // Returns the number of entries that were given up before their time.
  [[nodiscard]] std::size_t put(const Key& key, Entry entry, Instant now) {
    erase(key);
    ends_.emplace(entry.until, key);
    entries_.emplace(key, std::move(entry));
    // Each call removes more than it adds, and no call takes long.
    for (int left = 2; left > 0 && !ends_.empty() && ends_.begin()->first <= now; --left) {
      erase_first();
    }
    if (entries_.size() <= size_max_) {
      return 0;
    }
    erase_first();
    return 1;
  }
  void erase(const Key& key) {
    if (const auto one = entries_.extract(key)) {
      ends_.erase({one.mapped().until, one.key()});
    }
  }
  void clear() {
    entries_.clear();
    ends_.clear();
  }
  // The result may have entries that have ended.
  [[nodiscard]] const std::map<Key, Entry>& all() const { return entries_; }

 private:
  void erase_first() {
    entries_.erase(ends_.begin()->second);
    ends_.erase(ends_.begin());
  }

  std::size_t size_max_;
  std::map<Key, Entry> entries_;
  std::set<std::pair<Instant, Key>> ends_;
};

}  // namespace godwit::front
