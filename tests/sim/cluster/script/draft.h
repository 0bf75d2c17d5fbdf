// A Draft is a script that is being drawn. Times are in milliseconds.
#pragma once

#include <deque>
#include <initializer_list>

#include "tests/sim/chance.h"
#include "tests/sim/cluster/script/plan.h"

namespace godwit::cluster_sim {

class Draft {
 public:
  explicit Draft(std::uint64_t seed) : chance_(seed) { add(0, "plan").with("seed", seed); }

  Line& add(std::size_t at, std::string verb, std::vector<std::string> words = {}) {
    return lines.emplace_back(Line{at, std::move(verb), std::move(words)});
  }
  [[nodiscard]] Line& head() { return lines.front(); }
  [[nodiscard]] Plan plan() const { return {lines.front()}; }

  [[nodiscard]] std::size_t below(std::size_t bound) { return chance_.below(bound); }
  [[nodiscard]] bool one_in(std::size_t times) { return chance_.one_in(times); }
  // Returns a number from 1 to `most` in one of so many calls, and otherwise 0.
  [[nodiscard]] std::size_t maybe(std::size_t times, std::size_t most = 1) {
    return one_in(times) ? 1 + below(most) : 0;
  }
  template <class Item>
  [[nodiscard]] Item pick(std::initializer_list<Item> all) {
    return *std::next(all.begin(), static_cast<std::ptrdiff_t>(below(all.size())));
  }
  [[nodiscard]] std::string place(std::size_t bound) { return std::to_string(below(bound)); }

  std::deque<Line> lines;
  std::size_t length = 0;  // Traffic and faults begin before this time.
  // Faults gather at these times, and so does the traffic of the client that they aim at.
  struct Storm {
    std::size_t at = 0;
    std::string client;
    std::string topic;
    std::string listener = "d";
  };
  std::vector<Storm> storms;

 private:
  sim::Chance chance_;
};

// The clients have connected and subscribed by then.
inline constexpr std::size_t kOpening = 100;

void draw_clients(Draft& draft);
// May add messages that expire while a storm holds them up.
void draw_expiring(Draft& draft);
// Adds a fault of a node or a link. It may aim at the node or the shards of the client.
void draw_fault(Draft& draft, std::size_t at, const std::string& client);
void draw_storms(Draft& draft, std::size_t count);
void draw_founding(Draft& draft);
void draw_disks(Draft& draft);
void draw_scaling(Draft& draft);
void draw_moves(Draft& draft);
void draw_copies(Draft& draft);

}  // namespace godwit::cluster_sim
