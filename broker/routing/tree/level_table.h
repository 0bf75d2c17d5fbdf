// The texts of filter levels. Each text is stored once and identified by a number (interning).
//
// Topics repeat a few words in many places. "temperature" is stored once, and a node of the tree
// compares numbers. Clients choose the words, so the hash is keyed. The class is pure; one
// FilterTree owns the table and uses it on its thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "broker/routing/linear_hash.h"
#include "broker/routing/slab.h"

namespace godwit::routing {

struct LevelTag;
using LevelIndex = StrongId<LevelTag, std::uint32_t>;  // 0: none.

class LevelTable {
 public:
  explicit LevelTable(const HashKey& key) : key_(key), by_text_(levels_, HashOfLevel{}) {}
  LevelTable(const LevelTable&) = delete;
  LevelTable& operator=(const LevelTable&) = delete;

  // Returns none if no filter has this level; then only wildcards can match it.
  [[nodiscard]] LevelIndex find(std::string_view text) const;
  // Finds or creates the level and increments its reference count.
  [[nodiscard]] LevelIndex acquire(std::string_view text);
  // Decrements the reference count, and frees the text when the count reaches 0.
  void release(LevelIndex index);
  // The text is valid until the level is released for the last time.
  [[nodiscard]] std::string_view text(LevelIndex index) const { return levels_[index].text(); }

  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  // A text of up to kInlineMax bytes is stored in the Level itself, which covers the words and most
  // ids of real topics. A longer text has its own block. A Level takes 32 bytes, plus four for its
  // bucket.
  class Level {
   public:
    static constexpr std::size_t kInlineMax = 16;

    Level() = default;
    Level(const Level&) = delete;
    Level(Level&&) = delete;
    Level& operator=(const Level&) = delete;
    Level& operator=(Level&& other) noexcept;
    ~Level() { clear(); }

    void assign(std::string_view text, std::uint32_t hash);
    [[nodiscard]] std::string_view text() const;
    [[nodiscard]] std::uint32_t hash() const { return hash_; }
    // Returns the size including the bucket and the text block, if there is one.
    [[nodiscard]] std::size_t bytes() const {
      return sizeof(Level) + sizeof(LevelIndex) + (size_ > kInlineMax ? size_ : 0);
    }

    LevelIndex next;
    std::uint32_t users = 0;

   private:
    void clear();

    std::uint32_t hash_ = 0;
    std::uint32_t size_ = 0;
    union {
      char inline_text[kInlineMax];
      char* block;  // Owned; used if size_ > kInlineMax.
    } text_;
  };
  static_assert(sizeof(Level) == 32);

  struct HashOfLevel {
    std::uint32_t operator()(const Level& level) const { return level.hash(); }
  };

  [[nodiscard]] std::uint32_t hash(std::string_view text) const {
    return static_cast<std::uint32_t>(siphash(key_, as_bytes(text)));
  }
  [[nodiscard]] LevelIndex find(std::string_view text, std::uint32_t hash) const;

  HashKey key_;
  Slab<Level, LevelIndex> levels_;
  LinearHash<Level, LevelIndex, HashOfLevel> by_text_;
  std::size_t bytes_ = 0;
};

}  // namespace godwit::routing
