#include "broker/config/sources/sizing.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/config/listener_kind.h"
#include "broker/config/options/table.h"

namespace godwit::config {
namespace {

constexpr std::uint64_t mebibytes(std::uint64_t count) { return count << 20U; }

// No budget counts the following memory.
constexpr std::uint64_t kProgramBytes = mebibytes(48);
constexpr std::uint64_t kWritesUnderWayBytes = mebibytes(64);
constexpr std::uint64_t kPeerBuffersBytes = mebibytes(64);
constexpr std::uint64_t kPasswordCheckBytes = mebibytes(19);
constexpr std::uint64_t kShardCacheBytes = mebibytes(1);
constexpr std::uint64_t kPlainConnectionBytes = 5 << 10U;  // Most of it is the kernel's socket.
constexpr std::uint64_t kTlsConnectionBytes = 20 << 10U;
constexpr std::uint64_t kOpenHandshakeBytes = 64 << 10U;
constexpr std::uint64_t kCoapDeviceBytes = 8 << 10U;
constexpr std::uint64_t kDtlsPeerBytes = 40 << 10U;
constexpr std::uint64_t kRetainedEntryBytes = 128;

constexpr std::uint64_t kChosenThreadsMax = 4;
constexpr std::uint64_t kBytesForAThread = mebibytes(512);

bool has_amqp_process(const Config& config) {
  return !config.listeners.amqp.empty() || !config.listeners.amqps.empty();
}

std::uint64_t bytes_beside_budgets(const Config& config) {
  return kProgramBytes + (config.cluster.members.empty() ? 0 : kPeerBuffersBytes) +
         (has_amqp_process(config) ? config.amqp.memory_bytes_max : 0) +
         config.access.authentication_threads * kPasswordCheckBytes +
         (config.has_disk() ? kWritesUnderWayBytes + config.storage.memory_bytes +
                                  config.storage.shards * kShardCacheBytes
                            : 0);
}

// The fronts, the shards and a store in memory each have limits.memory_budget_bytes. On an edge
// node, outlines and payloads in transit take the place of the shards.
std::uint64_t budget_count(const Config& config) {
  return config.storage.enabled || config.cluster.is_edge() ? 2 : 3;
}

class Sizer {
 public:
  Sizer(Config& config, Origins& origins) : config_(config), origins_(origins) {}

  // Each step uses the results of those before it.
  void fit() {
    const std::optional<std::uint64_t> memory = config_.cgroup.memory_bytes;
    choose("access.authentication_threads", threads_for(memory.value_or(UINT64_MAX)));
    if (memory.has_value()) {
      fit_memory(*memory);
    }
    if (!given_divided_limit(origins_) && !is_given(origins_, "limits.memory_budget_bytes")) {
      choose("io_threads", threads_for(config_.limits.memory_budget_bytes));
    }
  }

 private:
  // Half of the quota is left to the store and to the connections between nodes.
  [[nodiscard]] std::uint64_t threads_for(std::uint64_t bytes) const {
    return std::min({config_.cgroup.cpu_millicores.value_or(0) / 2'000, bytes / kBytesForAThread,
                     kChosenThreadsMax});
  }

  void fit_memory(std::uint64_t limit) {
    lower("storage.memory_bytes", limit / 8);
    if (has_amqp_process(config_)) {
      lower("amqp.memory_bytes_max", limit / 8);
    }
    // A third of the rest is left to the allocator, the kernel and the messages on their way.
    const std::uint64_t rest = limit - std::min(limit, bytes_beside_budgets(config_));
    const std::uint64_t room = std::max(rest / 3 * 2, mebibytes(32));
    const std::uint64_t share = room / budget_count(config_);

    // Retained messages count in the budget, and must not fill it.
    const LimitsConfig& limits = config_.limits;
    const std::uint64_t retained =
        is_given(origins_, "limits.retained_bytes_max") ? limits.retained.bytes_max : 0;
    lower("limits.memory_budget_bytes", budget_beside_retained(share, retained));
    const std::uint64_t half = std::max<std::uint64_t>(share, limits.memory_budget_bytes) / 2;
    lower("limits.retained_bytes_max", half);
    lower("limits.retained_messages_max", half / kRetainedEntryBytes);

    const bool has_tls = std::ranges::any_of(kListenerKinds, [&](const ListenerKind& kind) {
      return kind.tls && !kind.uses_udp() && !(config_.listeners.*kind.list).empty();
    });
    lower("limits.connections_max", room / (has_tls ? kTlsConnectionBytes : kPlainConnectionBytes));
    if (has_tls) {
      lower("limits.handshakes_max", room / 2 / kOpenHandshakeBytes);
    }
    if (!config_.listeners.coap.empty() || !config_.listeners.coaps.empty()) {
      lower("coap.devices_max", room / 2 / kCoapDeviceBytes);
      lower("coap.dtls_peers_max", room / 2 / kDtlsPeerBytes);
    }
  }

  void lower(std::string_view name, std::uint64_t wanted) {
    const auto usual = std::get<std::int64_t>(default_value(*find_option(name)));
    choose(name, std::min(wanted, static_cast<std::uint64_t>(usual)));
  }

  void choose(std::string_view name, std::uint64_t wanted) {
    const Option& option = *find_option(name);
    const std::uint64_t unit = option.type == OptionType::kBytes ? mebibytes(1) : 1;
    const OptionValue value = std::max(static_cast<std::int64_t>(wanted / unit * unit), option.min);
    if (!is_given(origins_, name) && value != default_value(option)) {
      option.field.write(config_, 0, value);
      origins_.note(name, 0, kCgroupOrigin);
    }
  }

  Config& config_;
  Origins& origins_;
};

}  // namespace

void fit_to_cgroup(Config& config, Origins& origins) { Sizer(config, origins).fit(); }

bool is_given(const Origins& origins, std::string_view name) {
  return origins.of(name) != kDefaultOrigin && origins.of(name) != kCgroupOrigin;
}

std::optional<std::string_view> given_divided_limit(const Origins& origins) {
  for (const std::string_view name :
       {"limits.retained_bytes_max", "limits.retained_messages_max", "limits.handshakes_max"}) {
    if (is_given(origins, name)) {
      return name;
    }
  }
  return std::nullopt;
}

std::optional<std::string> memory_warning(const Config& config) {
  const std::uint64_t limit = config.cgroup.memory_bytes.value_or(UINT64_MAX);
  const std::uint64_t budget = config.limits.memory_budget_bytes;
  const std::uint64_t beside = bytes_beside_budgets(config);
  const std::uint64_t needed = budget_count(config) * budget + beside;
  if (needed <= limit) {
    return std::nullopt;
  }
  return fmt::format(
      "the cgroup allows {} MiB, but the node may need {} MiB: {} times "
      "limits.memory_budget_bytes ({} MiB), and {} MiB for the program, {}storage.memory_bytes, "
      "storage.shards and access.authentication_threads. The kernel may kill the node before it "
      "refuses anything; raise the limit or lower these options",
      limit >> 20U, needed >> 20U, budget_count(config), budget >> 20U, beside >> 20U,
      has_amqp_process(config) ? "amqp.memory_bytes_max, " : "");
}

std::size_t shard_buffer_bytes(const os::CgroupLimits& cgroup, std::size_t shard_count,
                               std::size_t usual_bytes) {
  return std::min<std::uint64_t>(usual_bytes,
                                 cgroup.memory_bytes.value_or(UINT64_MAX) / 32 / shard_count);
}

std::size_t budget_beside_retained(std::size_t chosen_bytes, std::size_t retained_bytes) {
  return std::max(chosen_bytes,
                  std::min(retained_bytes + chosen_bytes / 4, LimitsConfig().memory_budget_bytes));
}

}  // namespace godwit::config
