// Repeats CONNECT, CONNACK and DISCONNECT to measure the cost of a connect. With --kept and
// --subscriptions each connect leaves a session behind, which a run with the same options resumes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/bench/load/fleet.h"
#include "tests/bench/load/options.h"

namespace godwit::bench {

class ConnectRate final : public FleetListener {
 public:
  explicit ConnectRate(const Options& options);

  bool run();

 private:
  std::vector<std::string> filters_of(const Connection& connection) override;
  void on_up(Connection& connection) override;
  void on_lost(Connection& connection) override;

  const Options& options_;
  Fleet fleet_;
  // Connections are reused, but only from the loop, because a callback still works on the old one.
  std::vector<Connection*> free_;
  std::vector<Connection*> up_;
  std::uint64_t done_ = 0;
  std::uint64_t sessions_present_ = 0;
};

}  // namespace godwit::bench
