// The state that all clients of a run share. Thread: the clients' thread.
#pragma once

#include <netinet/in.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/load/process_cpu.h"
#include "tests/bench/load/random.h"
#include "tests/bench/load/transport.h"
#include "tests/checker/clients/debts.h"
#include "tests/checker/clients/plan.h"
#include "tests/checker/history.h"
#include "tests/checker/recovery.h"

namespace godwit::checker {

// The extra behaviour of the clients while a fault lasts.
enum class Unrest : std::uint8_t {
  kNone,
  kResets,    // Their connections are reset, some fifty a second.
  kStranded,  // Half of them reach one node only, and all go elsewhere every two seconds.
  kDeaths,    // All clients with a will drop their connections at once.
  kDisputes,  // Two devices with one client id take over from each other.
  kGroups,    // Some group members die; the others acknowledge nothing.
};
constexpr std::array<std::string_view, 6> kUnrestNames{"none",   "resets",   "stranded",
                                                       "deaths", "disputes", "groups"};

struct Scene {
  bench::Transport& transport;
  History& history;
  bench::Random& chance;
  const Plan& plan;
  std::vector<sockaddr_in> nodes;
  std::uint32_t run = 0;
  Debts debts;
  Recovery recovery;
  std::uint64_t connects = 0;
  // Time between two publishes of a client; 0 means as fast as it is answered.
  std::uint64_t pause_ns = 0;
  // True from when all have subscribed until the end is near: clients publish and move.
  bool is_lively = false;
  // The history has ended, and clients end their sessions.
  bool is_over = false;
  Unrest unrest = Unrest::kNone;
  std::uint8_t only_node = 0;  // The node for all clients, or the stranded; 0 means any.

  void note(Event event) {
    event.at_ns = bench::now_ns();
    recovery.see(event);
    if (!is_over) {
      history.add(event);
    }
  }
  // Returns the MQTT client id of a client.
  [[nodiscard]] std::string id_of(std::uint16_t client) const {
    return "check-" + std::to_string(run) + "-" + std::to_string(client);
  }
  // Returns a random value around `about`, at least half of it.
  std::uint64_t some(std::uint64_t about) {
    const auto milliseconds = static_cast<std::uint32_t>(about / kMillisecond);
    return about / 2 + chance.below(milliseconds + 1) * kMillisecond;
  }
};

}  // namespace godwit::checker
