// Allocates memory for large tables with random access.
//
// An allocation of 2 MiB or more is aligned to huge pages, and the kernel is asked to use huge
// pages for it. Thread: any.
#pragma once

#include <cstddef>
#include <cstdlib>
#include <memory>
#include <type_traits>

namespace godwit {

inline constexpr std::size_t kHugePageBytes = std::size_t{2} << 20U;

// `bytes` is a power of two, at least 64. The caller frees the memory with std::free.
[[nodiscard]] void* allocate_pages(std::size_t bytes);

struct FreePages {
  void operator()(void* pages) const { std::free(pages); }
};
template <class Item>
using HugePages = std::unique_ptr<Item[], FreePages>;

// Allocates `count` items in their default state.
template <class Item>
[[nodiscard]] HugePages<Item> make_in_huge_pages(std::size_t count) {
  static_assert(std::is_trivially_destructible_v<Item>);
  auto* items = static_cast<Item*>(allocate_pages(count * sizeof(Item)));
  std::uninitialized_value_construct_n(items, count);
  return HugePages<Item>(items);
}

}  // namespace godwit
