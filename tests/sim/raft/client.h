// A client runs one operation at a time, and resends it to any node until it is answered.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/sim/raft/history.h"
#include "tests/sim/raft/node.h"

namespace godwit::sim {

class Client {
 public:
  Client(std::uint32_t id, Surroundings& around, std::vector<std::unique_ptr<Node>>& nodes);

  void start();
  void answered(const Request& request, bool done, std::uint64_t result);
  // Finishes the current operation, or runs a last one on this group; then the client is idle.
  void finish(raft::GroupId group);
  [[nodiscard]] bool idle() const { return finishing_ && !busy_; }

  [[nodiscard]] const std::vector<History>& histories() const { return histories_; }

 private:
  void think();
  void begin(raft::GroupId group);
  // Sends the current request, and retries at a random node if no answer comes.
  void attempt();

  const std::uint32_t id_;
  Surroundings& around_;
  std::vector<std::unique_ptr<Node>>& nodes_;
  std::vector<History> histories_;  // One for each group.
  std::vector<NodeIndex> guesses_;  // The last known leader of each group.
  Request current_;
  bool busy_ = false;
  bool finishing_ = false;
  std::uint64_t sequence_ = 0;
  std::uint64_t attempts_ = 0;
};

}  // namespace godwit::sim
