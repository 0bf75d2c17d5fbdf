// GrowingBlocks is an array that grows and shrinks at its end without moving any item. Each new
// block is as large as all earlier blocks together, up to 2 MiB. Blocks of 2 MiB use huge pages if
// the kernel has any, because a lookup in hundreds of megabytes spends more time in the page tables
// than in the memory itself.
//
// The class is pure apart from allocating memory, and is used on its owner's thread.
#pragma once

#include <bit>
#include <cstddef>
#include <memory>
#include <vector>

#include "base/containers/huge_pages.h"

namespace godwit {

// The size of `Item` is a power of two and at least 16 bytes.
template <class Item>
class GrowingBlocks {
 public:
  [[nodiscard]] Item& operator[](std::size_t number) const {
    const Place place = place_of(number);
    return blocks_[place.block][place.at];
  }
  [[nodiscard]] std::size_t size() const { return size_; }

  // Appends an item in its default state.
  void push_back() {
    const Place place = place_of(size_);
    if (place.block == blocks_.size()) {
      blocks_.push_back(make_in_huge_pages<Item>(items_in(place.block)));
    }
    ++size_;
  }
  // Removes the last item, and frees its block if the item was the first in that block.
  void pop_back() {
    const Place place = place_of(--size_);
    (*this)[size_] = Item{};
    if (place.at == 0) {
      blocks_.pop_back();
    }
  }

 private:
  static constexpr std::size_t kFirst = (std::size_t{16} << 10U) / sizeof(Item);
  static constexpr std::size_t kLargest = kHugePageBytes / sizeof(Item);
  static_assert(std::has_single_bit(sizeof(Item)));

  struct Place {
    std::size_t block;
    std::size_t at;
  };
  // The block sizes are kFirst, kFirst, 2 kFirst, 4 kFirst … kLargest, kLargest, kLargest …
  static Place place_of(std::size_t number) {
    if (number >= 2 * kLargest) {
      return {kGrowing - 2 + number / kLargest, number % kLargest};
    }
    const auto block = static_cast<std::size_t>(std::bit_width(number / kFirst));
    return {block, block == 0 ? number : number - (kFirst << (block - 1))};
  }
  static std::size_t items_in(std::size_t block) {
    return block == 0 ? kFirst : block >= kGrowing ? kLargest : kFirst << (block - 1);
  }
  // This many blocks hold the first 2 * kLargest items.
  static constexpr std::size_t kGrowing =
      static_cast<std::size_t>(std::bit_width(kLargest / kFirst)) + 1;

  std::vector<HugePages<Item>> blocks_;
  std::size_t size_ = 0;
};

}  // namespace godwit
