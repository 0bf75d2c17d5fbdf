#include "base/containers/fifo.h"

#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <random>

namespace godwit::test {
namespace {

TEST(Fifo, is_small_and_owns_nothing_before_its_first_element) {
  static_assert(sizeof(Fifo<std::uint64_t>) == 16);
  const Fifo<std::uint64_t> none;
  EXPECT_TRUE(none.empty());
  EXPECT_EQ(none.capacity(), 0U);
  EXPECT_EQ(none.begin(), none.end());
}

TEST(Fifo, does_what_a_deque_does) {
  std::mt19937 random(7);  // NOLINT(cert-msc51-cpp): the same each time.
  Fifo<std::unique_ptr<int>> queue;
  std::deque<int> expected;
  for (int i = 0; i < 100'000; ++i) {
    // The queue grows for a while, then shrinks until it is empty.
    const bool grows = i / 1'000 % 2 == 0;
    if (expected.empty() || random() % 8 < (grows ? 5U : 3U)) {
      queue.push_back(std::make_unique<int>(i));
      expected.push_back(i);
    } else if (random() % 4 != 0) {
      EXPECT_EQ(*queue.pop_front(), expected.front());
      expected.pop_front();
    } else {
      const auto at = static_cast<std::ptrdiff_t>(random() % expected.size());
      queue.erase(queue.begin() + at);
      expected.erase(expected.begin() + at);
    }
    ASSERT_EQ(queue.size(), expected.size());
    if (!expected.empty()) {
      ASSERT_EQ(*queue.front(), expected.front());
      ASSERT_EQ(*queue.back(), expected.back());
    }
  }
  ASSERT_TRUE(std::equal(queue.begin(), queue.end(), expected.begin(), expected.end(),
                         [](const auto& one, int other) { return *one == other; }));
}

TEST(Fifo, that_stays_short_does_not_grow) {
  Fifo<int> queue;
  for (int i = 0; i < 1'000; ++i) {
    queue.push_back(i);
    queue.push_back(i);
    queue.pop_front();
    EXPECT_LE(queue.capacity(), 2 * queue.size() + 4);
    if (i % 2 != 0) {
      queue.pop_front();
      queue.pop_front();
    }
  }
}

TEST(Fifo, gives_its_memory_back_when_it_was_long_and_is_empty) {
  Fifo<int> queue;
  for (int i = 0; i < 100; ++i) {
    queue.push_back(i);
  }
  while (!queue.empty()) {
    queue.pop_front();
  }
  EXPECT_EQ(queue.capacity(), 0U);
  queue.push_back(1);
  queue.pop_front();
  EXPECT_GT(queue.capacity(), 0U) << "a short one is kept";
}

TEST(Fifo, that_was_moved_is_empty) {
  Fifo<int> queue;
  queue.push_back(1);
  queue.push_back(2);
  queue.pop_front();
  const Fifo<int> moved = std::move(queue);
  EXPECT_EQ(moved.front(), 2);
  EXPECT_TRUE(queue.empty());  // NOLINT(bugprone-use-after-move): that is what is asked.
}

}  // namespace
}  // namespace godwit::test
