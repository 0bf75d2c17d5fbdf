#include "base/containers/growing_blocks.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace godwit {
namespace {

struct BlockItem {
  std::uint64_t value = 7;
  std::uint64_t more = 0;
};

TEST(GrowingBlocks, keeps_every_item_in_its_place) {
  constexpr std::size_t kItems = 600'000;  // More than the first blocks of the largest size.
  GrowingBlocks<BlockItem> blocks;
  for (std::size_t i = 0; i < kItems; ++i) {
    blocks.push_back();
    ASSERT_EQ(blocks[i].value, 7U) << i;
    blocks[i].value = i;
  }
  const BlockItem* const first = &blocks[0];
  for (std::size_t i = 0; i < kItems; ++i) {
    ASSERT_EQ(blocks[i].value, i);
  }
  while (blocks.size() > 1) {
    blocks.pop_back();
    ASSERT_EQ(blocks[blocks.size() - 1].value, blocks.size() - 1);
  }
  EXPECT_EQ(&blocks[0], first);
}

TEST(GrowingBlocks, gives_back_a_clean_place) {
  GrowingBlocks<BlockItem> blocks;
  blocks.push_back();
  blocks.push_back();
  blocks[1].value = 1;
  blocks.pop_back();
  blocks.push_back();
  EXPECT_EQ(blocks[1].value, 7U);
}

}  // namespace
}  // namespace godwit
