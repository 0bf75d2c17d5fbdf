// Persistent sessions come back all at once, or at a steady rate, and fetch their queued messages.
// A client that is refused or cut off tries again a second later, at the next port.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "tests/bench/load/fleet.h"

namespace godwit::bench {

class Storm final : public FleetListener {
 public:
  explicit Storm(const Options& options);

  // Prints one line. Returns true if every client has had all its messages and is connected.
  bool run();

 private:
  struct Client {
    Connection* connection = nullptr;
    std::uint64_t received = 0;  // Repeats do not count.
    std::vector<bool> has;       // The index is the message's sequence number.
    bool is_served = false;
  };
  struct Retry {
    std::uint64_t at_ns;
    std::uint32_t client;
  };

  std::vector<std::string> filters_of(const Connection& /*connection*/) override { return {}; }
  void on_up(Connection& connection) override;
  void on_publish(Connection& connection, const Publish& publish) override;
  void on_lost(Connection& connection) override;

  // Starts the clients whose time has come, and returns how long the network may be waited for.
  std::uint64_t start_due(std::uint64_t began_ns);
  [[nodiscard]] bool are_all_connected() const;
  void note_if_served(Client& client);
  void report(double seconds, double broker_cpu_seconds) const;

  const Options& options_;
  Fleet fleet_;
  std::vector<Client> clients_;
  std::deque<Retry> retries_;
  std::uint32_t started_ = 0;
  std::uint32_t served_ = 0;
  std::uint32_t last_up_ = 0;  // This is the highest number among the clients that got in.
  std::uint32_t overtaken_max_ = 0;
  std::uint64_t repeats_ = 0;
  std::uint64_t damaged_ = 0;
  std::uint64_t sessions_lost_ = 0;
};

}  // namespace godwit::bench
