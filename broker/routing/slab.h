// A slab stores items of one type in blocks and identifies them by small numbers. Growing copies no
// item, no item needs its own allocation, and a reference takes four bytes instead of a pointer.
//
// Number 0 is never assigned and means "none". Blocks stay until the slab is destroyed, so its
// memory use stays at its peak. The class is pure; one tree owns the slab and uses it on its
// thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/check.h"

namespace godwit::routing {

// `Index` is a StrongId over 32 bits. `Item` has a member `Index next`, which links free items here
// and belongs to the owner while the item is taken.
template <class Item, class Index>
class Slab {
 public:
  Slab() = default;
  Slab(const Slab&) = delete;
  Slab& operator=(const Slab&) = delete;

  // Allocates an item in its default state and returns its number.
  [[nodiscard]] Index take() {
    if (free_ != Index{}) {
      const Index index = free_;
      free_ = (*this)[index].next;
      (*this)[index].next = Index{};
      return index;
    }
    if (end_ >= blocks_.size() * kBlockItems) {
      CHECK(end_ <= UINT32_MAX - kBlockItems);
      blocks_.push_back(std::make_unique<Block>());
    }
    return Index{static_cast<std::uint32_t>(end_++)};
  }

  void give_back(Index index) {
    Item& item = (*this)[index];
    item = Item{};
    item.next = free_;
    free_ = index;
  }

  [[nodiscard]] Item& operator[](Index index) {
    return (*blocks_[index.value() / kBlockItems])[index.value() % kBlockItems];
  }
  [[nodiscard]] const Item& operator[](Index index) const {
    return (*blocks_[index.value() / kBlockItems])[index.value() % kBlockItems];
  }
  // Every number that was ever assigned is below this one. Free items are in their default state.
  [[nodiscard]] std::size_t end() const { return end_; }

 private:
  static constexpr std::size_t kBlockItems = 256;
  using Block = std::array<Item, kBlockItems>;

  // Block 0 is allocated with the first item. Item 0 of that block is never assigned.
  std::vector<std::unique_ptr<Block>> blocks_;
  std::size_t end_ = 1;
  Index free_{};
};

}  // namespace godwit::routing
