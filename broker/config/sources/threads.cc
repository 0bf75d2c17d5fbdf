#include "broker/config/sources/threads.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "broker/config/options/table.h"
#include "broker/config/sources/sizing.h"

namespace godwit::config {
namespace {

// A node has one commit thread and one exchange, which cannot keep more threads of a kind busy.
constexpr std::uint64_t kAutoThreadsMax = 8;
constexpr std::uint16_t kChosenPeerThreadsMax = 4;
constexpr std::uint64_t kIoThreadBudgetBytes = std::uint64_t{256} << 20U;
constexpr std::uint64_t kShardThreadBudgetBytes = std::uint64_t{64} << 20U;
constexpr std::string_view kAutoReason = "auto: ";

// Lowest keeps the lowest of several bounds, with its reason. No bound is below 1.
struct Lowest {
  std::uint64_t value = UINT64_MAX;
  std::string reason = {};

  void bound(std::uint64_t most, std::string why) {
    most = std::max<std::uint64_t>(most, 1);
    if (most < value) {
      value = most;
      reason = std::move(why);
    }
  }
};

// A fraction of a processor does not count, because a throttled node sends its heartbeats late.
Lowest granted_processors(const Config& config) {
  Lowest granted;
  if (config.processors > 0) {
    granted.bound(config.processors,
                  fmt::format("the process may run on {} of the processors", config.processors));
  }
  if (const auto quota = config.cgroup.cpu_millicores) {
    granted.bound(*quota / 1'000, fmt::format("the cgroup allows {} millicores", *quota));
  }
  if (granted.reason.empty()) {
    granted.bound(1, "the number of processors is unknown");
  }
  if (config.auto_millicores_max > 0) {
    granted.bound(config.auto_millicores_max / 1'000,
                  fmt::format("auto_millicores_max is {}", config.auto_millicores_max));
  }
  return granted;
}

// A store in memory has one shard for each I/O thread.
std::uint16_t shards_of_node(const Config& config) {
  if (config.cluster.is_edge()) {
    return 0;
  }
  return config.storage.enabled ? config.storage.shards : config.io_threads;
}

Lowest auto_threads(std::uint64_t wanted, const Lowest& granted) {
  Lowest threads;
  threads.bound(wanted, granted.reason);
  threads.bound(kAutoThreadsMax, "it never chooses more");
  return threads;
}

Lowest auto_io_threads(const Config& config) {
  const Lowest granted = granted_processors(config);
  Lowest threads = auto_threads(granted.value / 2, granted);
  // Each thread has buffers beside the budget, for which a small node has no room.
  threads.bound(config.limits.memory_budget_bytes / kIoThreadBudgetBytes,
                fmt::format("each thread needs {} MiB of limits.memory_budget_bytes",
                            kIoThreadBudgetBytes >> 20U));
  if (config.storage.enabled || config.cluster.is_edge()) {
    // A thread without a shard cannot see that the retained messages are near their limits.
    threads.bound(config.storage.shards, "there are no more shards");
  }
  return threads;
}

// Under durable load the shards take about a third of a node's time.
Lowest auto_shard_threads(const Config& config) {
  const Lowest granted = granted_processors(config);
  Lowest threads = auto_threads((granted.value + 1) / 3, granted);
  threads.bound(shards_of_node(config), "this node has no more shards");
  threads.bound(config.limits.memory_budget_bytes / kShardThreadBudgetBytes,
                fmt::format("each thread needs {} MiB of limits.memory_budget_bytes",
                            kShardThreadBudgetBytes >> 20U));
  return threads;
}

std::string reason_by_origin(std::string_view origin) {
  return origin == kDefaultOrigin ? std::string(origin) : fmt::format("set by {}", origin);
}

void choose_io_threads(Config& config, Origins& origins) {
  config.thread_reasons.io = reason_by_origin(origins.of("io_threads"));
  Lowest threads = auto_io_threads(config);
  if (config.io_threads != kAutoNumber) {
    // The default "auto" takes away no thread that the cgroup's quota gives without it.
    if (config.default_threads != DefaultThreads::kAuto || is_given(origins, "io_threads") ||
        threads.value < config.io_threads) {
      return;
    }
    if (const auto limit = given_divided_limit(origins)) {
      threads.bound(1, fmt::format("{} is set, and more threads would divide it", *limit));
    }
    origins.note("io_threads", 0, origins.of("default_threads"));
  }
  config.io_threads = static_cast<std::uint16_t>(threads.value);
  config.thread_reasons.io = std::string(kAutoReason) + threads.reason;
}

void choose_shard_threads(Config& config, Origins& origins) {
  config.thread_reasons.shard = reason_by_origin(origins.of("shard_threads"));
  if (config.shard_threads != kAutoNumber) {
    if (config.default_threads != DefaultThreads::kAuto || is_given(origins, "shard_threads")) {
      return;
    }
    origins.note("shard_threads", 0, origins.of("default_threads"));
  }
  const Lowest threads = auto_shard_threads(config);
  config.shard_threads = static_cast<std::uint16_t>(threads.value);
  config.thread_reasons.shard = std::string(kAutoReason) + threads.reason;
}

// The streams between nodes take about as much time as the shards.
void choose_peer_threads(Config& config, Origins& origins) {
  constexpr std::string_view kName = "cluster.peer_threads";
  config.thread_reasons.peer = reason_by_origin(origins.of(kName));
  if (config.cluster.members.empty()) {
    config.thread_reasons.peer = "this node is alone";
  } else if (!is_given(origins, kName) && config.shard_threads > 1) {
    config.cluster.peer_threads = std::min(config.shard_threads, kChosenPeerThreadsMax);
    config.thread_reasons.peer = fmt::format("as shard_threads, up to {}", kChosenPeerThreadsMax);
    origins.note(kName, 0, origins.of("shard_threads"));
  }
}

}  // namespace

void choose_threads(Config& config, Origins& origins) {
  choose_io_threads(config, origins);
  choose_shard_threads(config, origins);
  choose_peer_threads(config, origins);
}

bool is_auto(const Config& config, std::string_view option) {
  return (option == "io_threads" && config.thread_reasons.io.starts_with(kAutoReason)) ||
         (option == "shard_threads" && config.thread_reasons.shard.starts_with(kAutoReason));
}

std::vector<std::string> thread_warnings(const Config& config) {
  std::uint64_t processors = config.processors > 0 ? config.processors : UINT64_MAX;
  if (const auto quota = config.cgroup.cpu_millicores) {
    processors = std::clamp<std::uint64_t>((*quota + 999) / 1'000, 1, processors);
  }
  std::vector<std::string> warnings;
  const auto compare = [&](std::string_view option, std::uint16_t threads) {
    if (threads > processors) {
      warnings.push_back(
          fmt::format("{} is {}, but the number of processors for this process is {}; the threads "
                      "will wait for each other",
                      option, threads, processors));
    }
  };
  compare("io_threads", config.io_threads);
  compare("shard_threads", config.shard_threads);
  if (!config.cluster.members.empty()) {
    compare("cluster.peer_threads", config.cluster.peer_threads);
  }
  if (config.shard_threads > 1 && config.shard_threads > shards_of_node(config)) {
    warnings.push_back(
        fmt::format("shard_threads is {}, but the number of shards on this node is {}; a shard "
                    "uses only one thread",
                    config.shard_threads, shards_of_node(config)));
  }
  return warnings;
}

}  // namespace godwit::config
