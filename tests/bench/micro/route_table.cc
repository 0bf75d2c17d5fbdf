// Measures finding the destinations of a topic, with 100,000 filters of eight destinations.

#include "broker/routing/route_table.h"

#include <cstdint>
#include <string>
#include <vector>

#include "base/check.h"
#include "tests/bench/micro/fleet.h"
#include "tests/bench/micro/suite.h"

namespace godwit::bench {
namespace {

using routing::Destination;
using routing::RouteTable;

constexpr std::int64_t kCalls = 20 * Cycle::kTexts;
constexpr std::size_t kFilters = 100'000;
constexpr std::size_t kDestinations = 8;

Destination destination(std::size_t i) {
  return Destination::of(ThreadIndex(static_cast<std::uint16_t>(1 + i % kDestinations)));
}

// Each filter has one destination, except the filter of each site's device 0, which has all.
RouteTable filled_table() {
  RouteTable table(kHashKey);
  for (std::size_t i = 0; i < kFilters; ++i) {
    table.add(kTenant, topic_filter(wildcard_filter(i)), destination(i));
  }
  for (std::size_t d = 0; d < kDestinations; ++d) {
    table.add(kTenant, topic_filter("site/+/news"), destination(d));
  }
  return table;
}

void looking_up(Bench& bench, Cycle topics, std::size_t expected) {
  const RouteTable table = filled_table();
  std::vector<Destination> found;
  bench.repeat(1, [&] {
    found.clear();
    table.lookup(kTenant, topic_name(topics.next()), found);
    benchmark::DoNotOptimize(found.data());
  });
  CHECK(found.size() == expected);
}

void coming_and_going(Bench& bench) {
  RouteTable table = filled_table();
  Cycle more(Cycle::kTexts * 100, [](std::size_t i) { return wildcard_filter(kFilters + i); });
  bench.repeat(1, [&] {
    const mqtt::TopicFilter filter = topic_filter(more.next());
    CHECK(table.add(kTenant, filter, destination(3)));
    CHECK(table.remove(kTenant, filter, destination(3)));
  });
}

// A fleet's worth: ten million filters of 36 shapes, six of which have the length of a topic.
std::string fleet_text(std::size_t i, std::size_t plus_at) {
  const std::size_t length = 4 + i / 6 % 6;
  std::string text;
  for (std::size_t level = 0; level < length; ++level) {
    text += level == 0 ? "" : "/";
    text += level == plus_at ? "+" : std::to_string(level) + "-" + std::to_string(i);
  }
  return text;
}
std::string fleet_topic(std::size_t i) { return fleet_text(i, SIZE_MAX); }
std::string fleet_filter(std::size_t i) { return fleet_text(i, i % 6); }

void looking_up_among_millions(Bench& bench) {
  constexpr std::size_t kMillions = 10'000'000;
  static const RouteTable kTable = [] {
    RouteTable table(kHashKey);
    for (std::size_t i = 0; i < kMillions; ++i) {
      table.add(kTenant, topic_filter(fleet_filter(i)), destination(i));
    }
    return table;
  }();
  bench.tell("bytes_a_filter", static_cast<double>(kTable.bytes()) / kMillions);
  Cycle topics(kMillions, fleet_topic, 1'000'000);
  std::vector<Destination> found;
  bench.repeat(1, [&] {
    found.clear();
    kTable.lookup(kTenant, topic_name(topics.next()), found);
    benchmark::DoNotOptimize(found.data());
  });
  CHECK(found.size() == 1);
}

}  // namespace

void add_route_table(Suite& suite) {
  suite.add("route_lookup_one_of_8", kCalls, [](Bench& bench) {
    looking_up(bench, Cycle(kFilters, [](std::size_t i) { return device_topic(i); }), 1);
  });
  suite.add("route_lookup_all_8", kCalls, [](Bench& bench) {
    looking_up(bench,
               Cycle(100, [](std::size_t i) { return "site/" + std::to_string(i) + "/news"; }),
               kDestinations);
  });
  suite.add("route_lookup_miss", kCalls, [](Bench& bench) {
    const auto unknown = [](std::size_t i) {
      return "site/" + std::to_string(i % 100) + "/machine/" + std::to_string(i);
    };
    looking_up(bench, Cycle(kFilters, unknown), 0);
  });
  suite.add("route_add_remove", kCalls, coming_and_going);
  suite.add_timed("route_lookup_of_10_million", looking_up_among_millions);
}

}  // namespace godwit::bench
