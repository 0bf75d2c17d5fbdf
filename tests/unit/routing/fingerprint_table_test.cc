#include "broker/routing/fingerprints/fingerprint_table.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>
#include <utility>

namespace godwit::routing {
namespace {

using Removed = FingerprintTable::Removed;

std::multiset<FingerprintTable::Number> wanted_by(const FingerprintTable& table,
                                                  std::uint64_t print) {
  std::multiset<FingerprintTable::Number> found;
  table.for_each(print, [&](FingerprintTable::Number number) { found.insert(number); });
  return found;
}

TEST(FingerprintTable, counts_wishes_beyond_what_fits_beside_them) {
  FingerprintTable table;
  EXPECT_TRUE(table.add(7, 3));
  for (int i = 1; i < 1000; ++i) {
    EXPECT_FALSE(table.add(7, 3));
  }
  for (int i = 1; i < 1000; ++i) {
    ASSERT_EQ(table.remove(7, 3), Removed::kOneOfSeveral);
  }
  EXPECT_EQ(wanted_by(table, 7).size(), 1U);
  EXPECT_EQ(table.remove(7, 3), Removed::kLast);
  EXPECT_EQ(table.remove(7, 3), Removed::kNothing);
  EXPECT_EQ(table.bytes(), 0U);
}

// Prints with equal lower bits share cache lines, so chains grow long and shrink again.
TEST(FingerprintTable, agrees_with_a_map_while_it_grows_and_shrinks) {
  std::mt19937_64 random(1);
  FingerprintTable table;
  std::map<std::pair<std::uint64_t, FingerprintTable::Number>, int> model;
  for (const int adds_in_ten : {9, 5, 1, 8, 0}) {
    for (int i = 0; i < 20'000; ++i) {
      const std::uint64_t print = 1 + random() % 4096 * (random() % 2 == 0 ? 1 : 1U << 20U);
      const auto number = static_cast<FingerprintTable::Number>(random() % 3);
      int& count = model[{print, number}];
      if (static_cast<int>(random() % 10) < adds_in_ten) {
        ASSERT_EQ(table.add(print, number), count == 0);
        ++count;
      } else {
        const Removed expected = count == 0   ? Removed::kNothing
                                 : count == 1 ? Removed::kLast
                                              : Removed::kOneOfSeveral;
        ASSERT_EQ(table.remove(print, number), expected);
        count -= count > 0 ? 1 : 0;
      }
    }
    std::size_t size = 0;
    for (const auto& [wish, count] : model) {
      ASSERT_EQ(wanted_by(table, wish.first).count(wish.second), count > 0 ? 1U : 0U);
      size += count > 0 ? 1 : 0;
    }
    ASSERT_EQ(table.size(), size);
  }
}

}  // namespace
}  // namespace godwit::routing
