#include "broker/app/tools/cluster_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "broker/app/config/print/report.h"
#include "broker/app/node/shards/rebalancer.h"
#include "broker/app/system/clocks.h"
#include "broker/app/system/exit_code.h"
#include "broker/app/tools/running_node.h"
#include "broker/app/tools/table_text.h"
#include "cluster/membership/membership.h"

namespace godwit::app {

namespace {

using ClusterPage = nlohmann::json;

constexpr Duration kPollInterval = std::chrono::milliseconds(200);

// A step of a command gives the line to show, and an exit code if the command is over.
struct Progress {
  std::string line;
  std::optional<int> exit_code = {};
};

// Shows each new line of `step`, which reads the page /cluster, and returns its exit code. The
// result is empty if the node no longer answers.
std::optional<int> follow(const RunningNode& node,
                          const std::function<Progress(const ClusterPage&)>& step) {
  for (std::string shown;; std::this_thread::sleep_for(kPollInterval)) {
    const auto response = node.fetch({"GET", "/cluster"});
    Progress progress;
    try {
      progress = step(ClusterPage::parse(response.value_or("")));
    } catch (const ClusterPage::exception&) {
      return std::nullopt;
    }
    if (progress.exit_code.value_or(kExitOk) != kExitOk) {
      return complain(progress.line);
    }
    if (!progress.line.empty() && std::exchange(shown, progress.line) != progress.line) {
      fmt::print("{}\n", progress.line);
      std::fflush(stdout);
    }
    if (progress.exit_code) {
      return progress.exit_code;
    }
  }
}

// A RemovalWatch reads from the pages of a node how far a removal has come.
struct RemovalWatch {
  Progress step(const ClusterPage& page, Instant now) {
    const ClusterPage& nodes = page.at("nodes");
    const auto node = std::find_if(nodes.begin(), nodes.end(), [&](const ClusterPage& one) {
      return one.at("address") == address;
    });
    id = id.is_null() && node != nodes.end() ? node->at("id") : id;
    if (node == nodes.end() || node->at("id") != id) {
      return {address + " is removed.", kExitOk};
    }
    has_begun = node->at("state") == "being removed";
    if (!has_begun) {
      return now < begins_by ? Progress()
                             : Progress{
                                   "nothing was removed: the cluster has no majority, or has "
                                   "changed meanwhile. See `godwit cluster status`.",
                                   kExitFailure};
    }
    const ClusterPage& wait = page.at("waits_for");
    return {wait.is_null() ? address + " gives up its votes and its clients."
                           : "The removal waits: " + wait.at("detail").get<std::string>()};
  }

  std::string address;
  Instant begins_by;
  ClusterPage id = {};  // An empty node may take the address at once, under another id.
  bool has_begun = false;
};

Progress rebalance_step(const ClusterPage& page) {
  std::vector<std::uint64_t> clients;
  for (const ClusterPage& node : page.at("nodes")) {
    const ClusterPage& replicas = node.at("replicas");
    if (node.at("state") == "up" && !replicas.is_null() && replicas.at("copying") == 0) {
      clients.push_back(node.at("clients").get<std::uint64_t>());
    }
  }
  const std::string counts = fmt::format("Connections: {}", fmt::join(clients, ", "));
  if (page.at("rebalancing") == true) {
    return {counts};
  }
  if (!clients.empty() && is_balanced(std::ranges::min(clients), std::ranges::max(clients))) {
    return {counts + ". They are even.", kExitOk};
  }
  return {counts +
              ". They stay uneven. Either the rebalance was ended, or the clients that were moved "
              "came back to the same node or not at all. They have to connect through a load "
              "balancer that asks /readyz, or to follow cluster.client_address.",
          kExitFailure};
}

}  // namespace

int run_cluster_remove(const ClusterRemoveCommand& command) {
  const auto is_of_address = [](char letter) {
    return letter > ' ' && letter <= '~' && letter != '&';
  };
  if (!std::ranges::all_of(command.name, is_of_address)) {
    return report({Error{"NAME must be the address of a node, such as mq-4.example:7000"}});
  }
  const auto node = RunningNode::find(command.sources, command.directory, command.remote);
  if (!node) {
    return report(node.error());
  }
  const auto begun =
      node->call("POST", "cluster/remove", {{"name", command.name}, {"to_one", command.to_one}});
  if (!begun) {
    return complain(begun.error().text);
  }
  // The node passes the request on within a second, and shows the result within another.
  RemovalWatch watch{
      cell_of(*begun, "address"),
      BootClock().now() + membership::Membership::kRemovalPatience + std::chrono::seconds(3)};
  const auto exit_code =
      follow(*node, [&](const ClusterPage& page) { return watch.step(page, BootClock().now()); });
  if (exit_code) {
    return *exit_code;
  }
  if (!watch.has_begun) {
    return complain(
        "this node has ended. `godwit cluster status` at another one shows the result.");
  }
  fmt::print("This node has ended. The others complete the removal.\n");
  return kExitOk;
}

int run_cluster_rebalance(const ClusterRebalanceCommand& command) {
  const auto node = RunningNode::find(command.sources, command.directory, command.remote);
  if (!node) {
    return report(node.error());
  }
  const std::optional<std::uint32_t> rate = command.stop ? 0 : command.rate;
  const auto begun = node->call("POST", "cluster/rebalance", {{"rate", admin::json_of(rate)}});
  if (!begun) {
    return complain(begun.error().text);
  }
  if (command.stop) {
    fmt::print("The nodes end the rebalance within some seconds.\n");
    return kExitOk;
  }
  const auto exit_code = follow(*node, rebalance_step);
  return exit_code ? *exit_code : complain("this node has ended. The others go on without it.");
}

}  // namespace godwit::app
