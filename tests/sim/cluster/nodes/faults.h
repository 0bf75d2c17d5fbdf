// Faults carries out the lines that strike nodes, disks, clocks and links. Any of them may overlap.
#pragma once

#include <functional>
#include <list>

#include "tests/sim/cluster/nodes/brokers.h"

namespace godwit::cluster_sim {

class Faults {
 public:
  Faults(Brokers& brokers, History& history, const sim::Trace& trace)
      : brokers_(brokers), history_(history), trace_(trace) {}

  [[nodiscard]] static bool knows(std::string_view verb);
  // `targets` has the nodes that the words of the line name.
  void begin(const Line& line, const std::vector<Machine*>& targets);
  // Carries out a line `strike` if its time has come.
  void before_record(Machine& machine);
  // Ends the faults whose time is over, or all of them.
  void end_due(bool all = false);

  [[nodiscard]] bool has_any() const { return !active_.empty(); }
  [[nodiscard]] bool has_passing() const;
  [[nodiscard]] std::size_t count() const { return count_; }

 private:
  using Switch = std::function<void(int change)>;
  struct Active {
    const Line* line = nullptr;
    Instant until;
    Switch turn;
    Trouble* trouble = nullptr;
    Switch cut = nullptr;  // It is turned on when the fault has kept connections silent for long.
    bool is_cut = false;
  };
  struct Strike {
    const Line* line = nullptr;
    std::size_t skips = 0;
  };

  void add(const Line& line, Bits places, Switch turn);
  void strike_node(const Line& line, Machine& machine);
  void strike_link(const Line& line, std::size_t one, std::size_t other);
  [[nodiscard]] Switch cut_between(Bits ones, Bits others);
  void isolate(const Line& line, const std::vector<Machine*>& side);
  void make_noise(const Line& line);

  Brokers& brokers_;
  History& history_;
  const sim::Trace& trace_;
  std::list<Active> active_;
  std::deque<Strike> strikes_;
  std::size_t count_ = 0;
};

}  // namespace godwit::cluster_sim
