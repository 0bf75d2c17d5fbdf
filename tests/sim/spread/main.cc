// godwit_spread_sim: a cluster with three copies of each shard, in one thread.

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <span>
#include <string_view>
#include <vector>

#include "cluster/membership/state.h"
#include "tests/sim/spread/tour.h"
#include "tests/sim/spread/world.h"

namespace {

int tour(std::span<char*> words) {
  constexpr std::size_t kTourShardsMax = 256;
  std::vector<std::size_t> numbers;
  for (const char* word : words) {
    numbers.push_back(std::strtoul(word, nullptr, 10));
  }
  const auto is_size = [](std::size_t nodes) {
    return nodes >= godwit::membership::kVoters && nodes <= godwit::membership::kNodesMax;
  };
  if (numbers.size() < 2 || numbers.front() == 0 || numbers.front() > kTourShardsMax ||
      !std::all_of(numbers.begin() + 1, numbers.end(), is_size)) {
    fmt::print("usage: godwit_spread_sim tour SHARDS NODES...  (1 to 256 shards, 3 to 32 nodes)\n");
    return 2;
  }
  const auto shards = static_cast<std::uint16_t>(numbers.front());
  return godwit::spread_sim::run_tour(shards, std::span(numbers).subspan(1)) ? 0 : 1;
}

}  // namespace

int main(int count, char** values) {
  const std::span words(values, static_cast<std::size_t>(count));
  if (count > 1 && std::string_view(words[1]) == "tour") {
    return tour(words.subspan(2));
  }
  return godwit::testkit::run_seeds(
      count, values,
      {.name = "godwit_spread_sim",
       .about = "Shards that move among three to seven nodes; or: tour SHARDS NODES...",
       .run = godwit::spread_sim::run_world});
}
