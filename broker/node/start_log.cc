#include "broker/node/start_log.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <string>

#include "base/os/version.h"
#include "broker/config/address.h"
#include "broker/config/listener_kind.h"
#include "broker/config/sources/profile.h"
#include "broker/config/sources/threads.h"
#include "broker/node/listeners/listeners.h"

namespace godwit::node {
namespace {

bool listens_beyond_loopback(const config::Config& config) {
  const auto beyond = [](const config::ListenerConfig& listener) {
    const auto addresses = config::parse_bind(listener.bind);
    return addresses && !std::ranges::all_of(*addresses, &config::BindAddress::loopback);
  };
  return std::ranges::any_of(config::kListenerKinds, [&](const config::ListenerKind& kind) {
    return std::ranges::any_of(config.listeners.*kind.list, beyond);
  });
}

void log_access(const Log& log, const config::Config& config, const config::Access& access) {
  const bool ruled = !config.access.rules_file.empty();
  log.info("access",
           {{"users", std::to_string(access.users.size())},
            {"authenticators", std::to_string(config.access.authenticators.size())},
            {"anonymous", config.access.allow_anonymous ? "allowed" : "refused"},
            {"rules", ruled ? std::string_view(config.access.rules_file) : "none"},
            {"detail", ruled ? "the rules decide what a client may do"
                             : "whoever is let in may do everything but publish to $SYS"}});
  if (config.access.allow_anonymous && listens_beyond_loopback(config)) {
    log.warn("anonymous_clients",
             {{"detail", "everybody who reaches this machine is let in without a password"}});
  }
  if (access.password_file_is_readable_by_others) {
    log.warn("password_file_readable",
             {{"file", config.access.password_file}, {"detail", "others can read it; chmod 600"}});
  }
}

// Quotes the text unless a shell takes it for one word as it is.
std::string shell_word(std::string_view text) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '/' || c == '.' || c == '_' || c == '-';
  };
  if (std::ranges::all_of(text, is_plain)) {
    return std::string(text);
  }
  std::string word = "'";
  for (const char c : text) {
    word += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  }
  return word + "'";
}

// The commands name the program as it was started, because it need not be in PATH.
void log_hints(const Log& log, const Node& node) {
  const auto tcp = std::ranges::find(node.bound(), "tcp", &BoundAddress::kind);
  if (tcp == node.bound().end()) {
    return;
  }
  const std::size_t colon = tcp->address.rfind(':');
  std::string host = tcp->address.substr(0, colon);
  std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
  const std::string port = tcp->address.substr(colon + 1);
  const std::string program = shell_word(program_invocation_name);
  const std::string broker = fmt::format("-h {} -p {}", host, port);
  log.info("hint", {{"subscribe", fmt::format("{} sub {} -t 'demo/#' -v", program, broker)}});
  log.info("hint", {{"publish", fmt::format("{} pub {} -t demo/hello -m hello", program, broker)}});
}

void log_resources(const Log& log, const config::Config& config) {
  const auto found = [](std::optional<std::uint64_t> limit) {
    return limit.has_value() ? std::to_string(*limit) : "none";
  };
  log.info("resources",
           {{"cgroup_memory_bytes", found(config.cgroup.memory_bytes)},
            {"cgroup_cpu_millicores", found(config.cgroup.cpu_millicores)},
            {"memory_budget_bytes", std::to_string(config.limits.memory_budget_bytes)},
            {"retained_bytes_max", std::to_string(config.limits.retained.bytes_max)},
            {"storage_memory_bytes", std::to_string(config.storage.memory_bytes)},
            {"connections_max", std::to_string(config.limits.connections_max)},
            {"io_threads", std::to_string(config.io_threads)},
            {"authentication_threads", std::to_string(config.access.authentication_threads)}});
}

void log_threads(const Log& log, const config::Config& config) {
  const int peer_threads = config.cluster.members.empty() ? 0 : config.cluster.peer_threads;
  log.info("threads", {{"processors", std::to_string(config.processors)},
                       {"io_threads", std::to_string(config.io_threads)},
                       {"io_reason", config.thread_reasons.io},
                       {"shard_threads", std::to_string(config.shard_threads)},
                       {"shard_reason", config.thread_reasons.shard},
                       {"peer_threads", std::to_string(peer_threads)},
                       {"peer_reason", config.thread_reasons.peer}});
  for (const std::string& warning : config::thread_warnings(config)) {
    log.warn("too_many_threads", {{"detail", warning}});
  }
}

void log_cluster(const Log& log, const config::Config& config) {
  if (config.cluster.members.empty()) {
    return;
  }
  log.info("cluster", {{"members", config.cluster.members},
                       {"self", config.cluster.self},
                       {"role", config.cluster.is_edge() ? "edge" : "storage"}});
}

// P-16: the log says what an acknowledgement means on this node.
void log_durability(const Log& log, const config::Config& config) {
  if (config.cluster.is_edge()) {
    log.info("durability",
             {{"level", "quorum-fsync"},
              {"detail", "this edge node uses no disk, and waits for those of the storage nodes"}});
    return;
  }
  if (!config.storage.enabled) {
    log.warn("sessions_in_memory",
             {{"detail",
               "sessions, queues and retained messages are in memory and are lost at a restart"}});
    return;
  }
  log.info("durability", {{"level", "quorum-fsync"}, {"directory", config.storage.directory}});
  const std::vector<std::string> names = listener_kinds(config.listeners);
  const std::vector<config::Durability> levels = listener_durabilities(config.listeners);
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (levels[i] == config::Durability::kMemory) {
      log.warn("durability",
               {{"level", "memory"},
                {"listener", names[i]},
                {"detail", "QoS 1 is acknowledged before it is on disk; a crash may lose it"}});
    }
  }
}

}  // namespace

void log_start(const Log& log, const config::Config& config, const config::Access& access) {
  log.info("starting", {{"version", os::kVersion},
                        {"mode", config::description_of(config.profile).name},
                        {"pid", std::to_string(::getpid())},
                        {"io_threads", std::to_string(config.io_threads)}});
  if (config.profile == config::Profile::kDevelopment) {
    log.warn("development_mode",
             {{"detail",
               "every client on this machine is let in, and so is every "
               "operator unless http.tokens_file or http.sign_on is set; not for production"}});
  }
  log_resources(log, config);
  log_threads(log, config);
  log_durability(log, config);
  log_cluster(log, config);
  log_access(log, config, access);
}

void log_ready(const Log& log, const config::Config& config, const Node& node) {
  log.info("connections_limit", {{"connections", std::to_string(node.connections_max())},
                                 {"configured", std::to_string(config.limits.connections_max)}});
  for (const BoundAddress& bound : node.bound()) {
    log.info("listener_ready", {{"kind", bound.kind}, {"address", bound.address}});
  }
  log.info("ready", {{"version", os::kVersion}});
  if (config.profile == config::Profile::kDevelopment) {
    log_hints(log, node);
  }
}

}  // namespace godwit::node
