#include "base/containers/shared_map.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <vector>

namespace godwit {
namespace {

TEST(SharedMap, agrees_with_a_plain_map_in_every_edition) {
  using Plain = std::map<std::string, std::uint64_t>;
  constexpr std::uint64_t kKeyCount = 200;
  std::mt19937_64 chance(1);
  std::vector<std::pair<SharedMap<std::uint64_t>, Plain>> editions(1);
  for (std::uint64_t number = 1; number <= 100; ++number) {
    auto next = editions[number % 8 == 0 ? chance() % number : number - 1];
    const bool clears = number % 30 == 0;
    for (std::uint64_t step = 0; step < (clears ? kKeyCount : number); ++step) {
      const std::string key = std::to_string(clears ? step : chance() % kKeyCount);
      if (clears || chance() % 3 == 0) {
        next.first.erase(key, Edition{number});
        next.second.erase(key);
      } else {
        next.first.change(key, Edition{number}) += number;
        next.second[key] += number;
      }
    }
    editions.push_back(std::move(next));
  }
  for (const auto& [shared, plain] : editions) {
    Plain found;
    for (std::uint64_t key = 0; key < kKeyCount; ++key) {
      if (const std::uint64_t* value = shared.find(std::to_string(key))) {
        found[std::to_string(key)] = *value;
      }
    }
    Plain listed;
    const auto is_repeated = [&](const std::string& key, std::uint64_t value) {
      return !listed.emplace(key, value).second;
    };
    ASSERT_FALSE(shared.any_of(is_repeated));
    ASSERT_EQ(listed, plain);
    ASSERT_EQ(found, plain);
    ASSERT_EQ(shared.size(), plain.size());
    ASSERT_EQ(shared.empty(), plain.empty());
  }
}

}  // namespace
}  // namespace godwit
