// `godwit bench` loads a broker as a fleet of devices does, and checks every message that arrives.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "broker/cli/common/subcommand.h"
#include "broker/cli/pub_sub/pub_sub.h"

namespace godwit::cli {

enum class Scenario : std::uint8_t { kTelemetry, kCommands, kBroadcast, kBacklog };
inline constexpr std::array<std::string_view, 4> kScenarioNames{"telemetry", "commands",
                                                                "broadcast", "backlog"};

// A payload begins with the number of its topic, its place there, and the time when it was due.
inline constexpr std::uint32_t kStampBytes = 16;

struct BenchCommand {
  PubSubConnection connection;
  Scenario scenario = Scenario::kTelemetry;
  std::uint32_t devices = 100;
  std::uint32_t servers = 1;
  std::uint32_t rate = 1'000;  // 0 means as fast as the broker takes them.
  std::uint32_t seconds = 10;
  std::uint32_t qos = 1;
  std::uint32_t payload_bytes = 64;
  std::string topic = "bench";
  bool json = false;
};

// Refuses flags that do not go together.
[[nodiscard]] Result<void> check(const BenchCommand& command,
                                 const client::ClientSettings& settings);

// Returns the exit code.
[[nodiscard]] int run_command(const BenchCommand& command);

[[nodiscard]] std::unique_ptr<Subcommand> add_bench(CLI::App& root);

}  // namespace godwit::cli
