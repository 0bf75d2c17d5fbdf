// `godwit cluster remove`, `rebalance`, `exclude`, `raise-level` and `copies` give a command to the
// node on this machine, and show its progress until it is done. Each returns an exit code.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct ClusterRemoveCommand {
  config::ConfigSources sources;
  std::string directory;  // Empty: that of the configuration.
  RemoteNode remote;
  std::string name;
  bool to_one = false;
};

struct ClusterRebalanceCommand {
  config::ConfigSources sources;
  std::string directory;
  RemoteNode remote;
  std::optional<std::uint32_t> rate;
  bool stop = false;
};

struct ClusterRaiseLevelCommand {
  config::ConfigSources sources;
  std::string directory;
  RemoteNode remote;
  bool json = false;
};

struct ClusterCopiesCommand {
  config::ConfigSources sources;
  std::string directory;
  RemoteNode remote;
  std::uint32_t copies = 0;
  bool json = false;
};

struct ClusterExcludeCommand {
  config::ConfigSources sources;
  std::string directory;
  RemoteNode remote;
  std::vector<std::uint16_t> shards;
  bool all = false;
  bool accept_loss = false;
};

// A MoveEstimate says how far moves have come, and how long the rest takes at their pace so far.
class MoveEstimate {
 public:
  // The text changes only when `left` does.
  [[nodiscard]] const std::string& after(std::uint64_t left, Instant now);

 private:
  std::optional<Instant> since_;
  std::uint64_t left_ = 0;
  std::uint64_t done_ = 0;
  std::string text_;
};

[[nodiscard]] int run_command(const ClusterCopiesCommand& command);
[[nodiscard]] int run_command(const ClusterExcludeCommand& command);
[[nodiscard]] int run_command(const ClusterRemoveCommand& command);
[[nodiscard]] int run_command(const ClusterRebalanceCommand& command);
[[nodiscard]] int run_command(const ClusterRaiseLevelCommand& command);

// Says why a rebalance that ran to its end has left the nodes with these numbers of connections.
[[nodiscard]] std::string why_uneven(const std::vector<std::uint64_t>& before,
                                     const std::vector<std::uint64_t>& after);

[[nodiscard]] std::unique_ptr<Subcommand> add_cluster(CLI::App& root);

}  // namespace godwit::cli
