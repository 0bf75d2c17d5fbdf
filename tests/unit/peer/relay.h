// A Relay stands between a node and its callers. It can be cut without either end being told.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "base/threads/runner.h"

namespace godwit::peer::test {

class Relay {
 public:
  Relay();
  ~Relay();

  // Returns the "localhost:port" to dial.
  [[nodiscard]] std::string address() const { return "localhost:" + std::to_string(port_); }
  // Carries every connection from now on to this port of loopback.
  void lead_to(int port) { target_port_ = port; }
  // While the relay is cut, nothing gets through and nothing is closed.
  void cut(bool is_cut) { cut_ = is_cut; }
  // From now on every connection carries at most 400 KiB a second in each direction.
  void narrow() { is_narrow_ = true; }

 private:
  struct Wire {
    int from;
    int to;
  };
  void run();
  void accept_one();
  // Returns false if one end has closed.
  [[nodiscard]] bool carry(const Wire& wire) const;

  int listener_ = -1;
  int port_ = 0;
  std::atomic<int> target_port_ = 0;
  std::atomic<bool> cut_ = false;
  std::atomic<bool> is_narrow_ = false;
  std::atomic<bool> stop_ = false;
  std::vector<Wire> wires_;  // Two for each connection, next to each other.
  ThreadRunner runner_;
};

}  // namespace godwit::peer::test
