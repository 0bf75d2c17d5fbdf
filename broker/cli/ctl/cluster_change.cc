#include "broker/cli/ctl/cluster_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <numeric>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "base/os/clocks.h"
#include "base/os/exit_code.h"
#include "broker/admin/agent/problem.h"
#include "broker/admin/cluster_page.h"
#include "broker/cli/common/running_node.h"
#include "broker/cli/common/table_text.h"
#include "broker/config/print/report.h"
#include "broker/shard_server/members/rebalancer.h"
#include "cluster/membership/membership.h"

namespace godwit::cli {

namespace {

constexpr Duration kPollInterval = std::chrono::milliseconds(200);
// Behind a load balancer, a page may come from a node that has yet to learn of a change.
constexpr Duration kStalePageMax = std::chrono::seconds(10);

constexpr const char* kEarlierVersion =
    "this node runs an earlier version, which does not know the command. Upgrade all nodes first.";

// A step of a command gives the line to show, and an exit code if the command is over.
struct Progress {
  std::string line;
  std::optional<int> exit_code = {};
};

// Shows each new line of `step`, which reads the page /cluster, and returns its exit code. The
// result is empty if the node no longer answers.
std::optional<int> follow(const RunningNode& node,
                          const std::function<Progress(const admin::ClusterFacts&)>& step) {
  for (std::string shown;; std::this_thread::sleep_for(kPollInterval)) {
    const auto response = node.fetch_patiently({"GET", "/cluster"});
    const auto page = admin::parse_as<admin::ClusterFacts>(response.value_or(""));
    if (!page || page->nodes.empty()) {
      return std::nullopt;
    }
    const Progress progress = step(*page);
    if (progress.exit_code.value_or(os::kExitOk) != os::kExitOk) {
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

// A RemovalWatch asks a node for a removal, and reads from its pages how far that has come.
struct RemovalWatch {
  Progress ask() {
    const auto begun =
        asked.call("POST", "cluster/remove", {{"name", address}, {"to_one", to_one}});
    if (!begun) {
      return {begun.error().text, os::kExitFailure};
    }
    address = cell_of(*begun, "address");
    // The node passes the request on within a second, and shows the result within another.
    begins_by =
        os::BootClock().now() + membership::Membership::kRemovalPatience + std::chrono::seconds(3);
    return {};
  }

  // The meta leader does not say why it passes a request over. The node knows by now what has come
  // in between, such as another removal, and refuses a second request with that reason.
  Progress after_vain_request(const admin::ClusterFacts& page) {
    if (page.version != version && !std::exchange(has_asked_again, true)) {
      return ask();
    }
    return {page.version == version
                ? "nothing was removed: no majority of the cluster has taken the request. `godwit "
                  "cluster status` says what is missing."
                : "nothing was removed: other changes of the cluster came in between. Try again "
                  "when `godwit cluster status` shows none.",
            os::kExitFailure};
  }

  Progress step(const admin::ClusterFacts& page, Instant now) {
    version = version.value_or(page.version);
    const auto node = std::ranges::find(page.nodes, address, &admin::MemberFacts::address);
    id = !id && node != page.nodes.end() ? node->id : id;
    if (node == page.nodes.end() || node->id != id) {
      return {address + " is removed.", os::kExitOk};
    }
    has_begun = node->state == "being removed";
    if (!has_begun) {
      return now < begins_by ? Progress() : after_vain_request(page);
    }
    const auto& wait = page.waits_for;
    if (const std::uint64_t left = std::max(node->replicas_held, node->replicas_to_move);
        page.is_spread && left > 0) {
      return {address + ": " + estimate.after(left, now) +
              (wait ? " The cluster waits: " + wait->detail : "")};
    }
    return {!wait ? address + " gives up its votes and its clients."
                  : "The removal waits: " + wait->detail};
  }

  const RunningNode& asked;
  std::string address;  // It is the operator's word until the node has answered.
  bool to_one = false;
  Instant begins_by = {};
  std::optional<std::uint64_t> version = {};  // The first page had this one.
  std::optional<std::uint64_t> id =
      {};  // An empty node may take the address at once, under another id.
  bool has_asked_again = false;
  bool has_begun = false;
  MoveEstimate estimate = {};
};

// The placement has reached its goal before the nodes have acted on it, so their reports count too.
Progress step_to_copies(const admin::ClusterFacts& page, MoveEstimate& estimate) {
  const auto is_settled = [](const admin::MemberFacts& node) {
    return node.shards.find_first_not_of("Lv.") == std::string::npos &&
           (!node.replicas || node.replicas->following + node.replicas->copying == 0);
  };
  const std::string wait = page.waits_for ? " The cluster waits: " + page.waits_for->detail : "";
  if (!page.is_spread) {
    return {};  // A load balancer has chosen a node that has yet to learn it.
  }
  if (page.replicas_to_move > 0) {
    return {estimate.after(page.replicas_to_move, os::BootClock().now()) + wait};
  }
  if (const auto late = std::ranges::find_if_not(page.nodes, is_settled);
      late != page.nodes.end()) {
    return {fmt::format("{} ({}) has yet to confirm its replicas.{}", late->address, late->state,
                        wait)};
  }
  if (page.copies == admin::kFiveCopies && page.failures_tolerated.value_or(0) < page.copies / 2) {
    return {"Not all shards have confirmed five voters yet." + wait};
  }
  return {
      "Each shard has " + admin::copies_in_words(page.copies) + ", and all are in their places.",
      os::kExitOk};
}

// A RebalanceWatch reads from the pages of a node what a rebalance achieves.
struct RebalanceWatch {
  Progress step(const admin::ClusterFacts& page, Instant now) {
    std::vector<std::uint64_t> clients;
    const bool of_edges = std::ranges::count(page.edge_nodes, "up", &admin::MemberFacts::state) > 0;
    for (const admin::MemberFacts& node : of_edges ? page.edge_nodes : page.nodes) {
      if (node.state == "up" && (of_edges || (node.replicas && node.replicas->copying == 0))) {
        clients.push_back(node.clients);
      }
      moved_at = node.moves_clients ? now : moved_at;
    }
    before = before.empty() ? clients : before;
    const std::string counts = fmt::format(
        "Connections{}: {}", of_edges ? " of the edge nodes" : "", fmt::join(clients, ", "));
    // The nodes report at different times, so a moving client may count twice or not at all.
    const auto sum = [](const auto& all) { return std::reduce(all.begin(), all.end()); };
    const bool is_miscounted =
        sum(clients) != sum(before) && now < moved_at + shard_server::Rebalancer::kSettling / 2;
    if (page.rebalancing || is_miscounted) {
      return {counts};
    }
    if (!clients.empty() &&
        shard_server::is_balanced(std::ranges::min(clients), std::ranges::max(clients))) {
      return {counts + ". They are even.", os::kExitOk};
    }
    // A rebalance gives up only when no node has moved clients for twice this time.
    const bool was_ended = now < moved_at + shard_server::Rebalancer::kSettling;
    return {counts + ". They stay uneven. " +
                (was_ended ? "The rebalance was ended early: by --stop, or because this node takes "
                             "no clients."
                           : why_uneven(before, clients)),
            os::kExitFailure};
  }

  Instant moved_at;
  std::vector<std::uint64_t> before = {};
};

}  // namespace

const std::string& MoveEstimate::after(std::uint64_t left, Instant now) {
  constexpr std::uint64_t kSecondsShownMax = 90;
  if (since_ && left == left_) {
    return text_;
  }
  since_ = since_.value_or(now);
  done_ += left_ - std::min(left_, left);
  left_ = left;
  text_ = fmt::format("{} of {} replicas have moved", done_, done_ + left);
  if (done_ == 0) {
    return text_ += '.';
  }
  const auto spent = static_cast<std::uint64_t>((now - *since_) / std::chrono::milliseconds(1));
  const std::uint64_t seconds = (spent * left / done_ + 999) / 1'000;
  return text_ += seconds <= kSecondsShownMax
                      ? fmt::format("; about {} s to go.", seconds)
                      : fmt::format("; about {} min to go.", (seconds + 30) / 60);
}

std::string why_uneven(const std::vector<std::uint64_t>& before,
                       const std::vector<std::uint64_t>& after) {
  if (before.size() != after.size()) {
    return "A node has come or gone meanwhile. Run the command again.";
  }
  std::uint64_t left = 0;
  std::uint64_t arrived = 0;
  for (std::size_t node = 0; node < before.size(); ++node) {
    left += before[node] - std::min(before[node], after[node]);
    arrived += after[node] - std::min(before[node], after[node]);
  }
  // Some clients of a large fleet come and go at any time.
  if (100 * left <= std::reduce(before.begin(), before.end())) {
    return "The clients that were sent away came back to the same node. They have to connect "
           "through a load balancer that asks /readyz, or to follow cluster.client_address. HTTP "
           "clients are not moved.";
  }
  if (2 * arrived < left) {
    return fmt::format("{} of the clients that were sent away have not connected again.",
                       left - arrived);
  }
  return fmt::format(
      "{} of them went to other nodes, but not in even shares, and a rebalance moves no client "
      "twice. Run the command again. Only clients that follow cluster.client_address go exactly "
      "where they are needed.",
      std::min(left, arrived));
}

int run_command(const ClusterRemoveCommand& command) {
  const auto is_of_address = [](char letter) {
    return letter > ' ' && letter <= '~' && letter != '&';
  };
  if (!std::ranges::all_of(command.name, is_of_address)) {
    return config::report({Error{"NAME must be the address of a node, such as mq-4.example:7000"}});
  }
  const auto node = RunningNode::find(command.sources, command.directory, command.remote);
  if (!node) {
    return config::report(node.error());
  }
  RemovalWatch watch{*node, command.name, command.to_one};
  if (const Progress asked = watch.ask(); asked.exit_code) {
    return complain(asked.line);
  }
  const auto exit_code = follow(*node, [&](const admin::ClusterFacts& page) {
    return watch.step(page, os::BootClock().now());
  });
  if (exit_code) {
    return *exit_code;
  }
  if (!watch.has_begun) {
    return complain(
        "this node has ended. `godwit cluster status` at another one shows the result.");
  }
  fmt::print("This node has ended. The others complete the removal.\n");
  return os::kExitOk;
}

int run_command(const ClusterRebalanceCommand& command) {
  const auto node = RunningNode::find(command.sources, command.directory, command.remote);
  if (!node) {
    return config::report(node.error());
  }
  const std::optional<std::uint32_t> rate = command.stop ? 0 : command.rate;
  const auto begun = node->call("POST", "cluster/rebalance", {{"rate", admin::json_of(rate)}});
  if (!begun) {
    return complain(begun.error().text);
  }
  if (command.stop) {
    fmt::print("The nodes end the rebalance within some seconds.\n");
    return os::kExitOk;
  }
  RebalanceWatch watch{os::BootClock().now()};
  const auto exit_code = follow(*node, [&](const admin::ClusterFacts& page) {
    return watch.step(page, os::BootClock().now());
  });
  return exit_code ? *exit_code : complain("this node has ended. The others go on without it.");
}

int run_command(const ClusterCopiesCommand& command) {
  if (!admin::is_choice_of_copies(command.copies)) {
    return config::report({Error{admin::kOnlyThreeOrFiveCopies}});
  }
  const auto node = RunningNode::find(command.sources, command.directory, command.remote);
  if (!node) {
    return config::report(node.error());
  }
  auto answer = node->call("POST", "cluster/copies", {{"copies", command.copies}});
  if (!answer) {
    return complain(answer.error().status == admin::kNotFound.status ? kEarlierVersion
                                                                     : answer.error().text);
  }
  if (!command.json) {
    fmt::print("{}\n", cell_of(*answer, "message"));
  }
  MoveEstimate estimate;
  Instant agreed_at = os::BootClock().now();
  const auto exit_code = follow(*node, [&](const admin::ClusterFacts& page) {
    const Instant now = os::BootClock().now();
    if (page.is_spread && page.copies != command.copies) {
      return now < agreed_at + kStalePageMax
                 ? Progress()
                 : Progress{"another command has asked for " + admin::copies_in_words(page.copies) +
                                " meanwhile.",
                            os::kExitFailure};
    }
    agreed_at = now;
    const Progress progress = step_to_copies(page, estimate);
    return Progress{command.json ? "" : progress.line, progress.exit_code};
  });
  if (!exit_code) {
    return complain("this node has ended. The others go on; repeat the command at one of them.");
  }
  (*answer)["replicas_to_move"] = 0;
  return command.json ? print_text(admin::text_of(*answer) + '\n') : *exit_code;
}

int run_command(const ClusterExcludeCommand& command) {
  if (command.all != command.shards.empty()) {
    return config::report({Error{"name the shards, or give --all"}});
  }
  const auto node = RunningNode::find(command.sources, command.directory, command.remote);
  if (!node) {
    return config::report(node.error());
  }
  admin::Json body;
  body["shards"] = command.all ? "all" : fmt::to_string(fmt::join(command.shards, ","));
  body["accept_loss"] = command.accept_loss;
  const auto done = node->call("POST", "cluster/exclude", body);
  if (!done) {
    return complain(done.error().status == admin::kNotFound.status ? kEarlierVersion
                                                                   : done.error().text);
  }
  return print_text(cell_of(*done, "message") + '\n');
}

int run_command(const ClusterRaiseLevelCommand& command) {
  const auto print = [&](const admin::Json& answer) {
    return print_text((command.json ? admin::text_of(answer) : cell_of(answer, "message")) + '\n');
  };
  // A node without a disk has no socket at which it could be asked.
  if (command.directory.empty() && command.remote.address.empty()) {
    if (const auto own = config::load_config(command.sources);
        own && !own->storage.enabled && !own->cluster.is_edge()) {
      return print(admin::json_of(admin::LevelRaised{.message = admin::kNothingToRaise}));
    }
  }
  const auto node = RunningNode::find(command.sources, command.directory, command.remote);
  if (!node) {
    return config::report(node.error());
  }
  const auto done = node->call("POST", "cluster/raise-level");
  if (!done) {
    return complain(done.error().status == admin::kNotFound.status ? kEarlierVersion
                                                                   : done.error().text);
  }
  return print(*done);
}

}  // namespace godwit::cli
