#include "broker/cli/ctl/cluster_status.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <vector>

#include "base/os/exit_code.h"
#include "broker/admin/cluster_page.h"
#include "broker/cli/common/running_node.h"
#include "broker/cli/common/table_text.h"
#include "broker/config/print/report.h"
#include "broker/net/client/http_client.h"

namespace godwit::cli {

namespace {

constexpr Duration kStatusDeadline = std::chrono::seconds(10);
constexpr std::size_t kDiskDigits = 8;

std::string visible(std::string text) {
  std::ranges::replace_if(
      text, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return text;
}

std::uint64_t groups_of(const admin::MemberFacts& node) {
  const admin::ClusterReplicas replicas = node.replicas.value_or(admin::ClusterReplicas());
  return replicas.voting + replicas.following + replicas.copying + replicas.missing;
}

std::string copy_line(const admin::MemberFacts& node) {
  if (!node.replicas || node.replicas->copying == 0) {
    return {};
  }
  const std::vector<std::uint64_t>& shards = node.replicas->receiving;
  return fmt::format(
      "{} copies {} replicas. It has received {:.1f} MiB{}.\n", visible(node.address),
      node.replicas->copying, static_cast<double>(node.replicas->copied_bytes) / (1U << 20U),
      shards.empty() ? "" : fmt::format("; shards on their way: {}", fmt::join(shards, ", ")));
}

// A node of 0.2.0 names no outage, but says how many shards each node leads.
std::optional<admin::ClusterOutage> guess_outage(const admin::ClusterFacts& page) {
  std::vector<std::string> absent;
  std::uint64_t groups = 0;
  std::uint64_t led = 1;  // The page leaves the meta group out.
  for (const admin::MemberFacts& node : page.nodes) {
    groups = std::max(groups, groups_of(node));
    led += node.shards_led;
    if (node.state == "down" || node.state == "waits for admission") {
      absent.push_back(node.address);
    }
  }
  if (absent.size() < 2 || groups <= led || page.version == 0) {
    return std::nullopt;
  }
  return admin::ClusterOutage{groups - led, absent, absent.size() - 1};
}

std::string outage_lines(const admin::ClusterOutage& outage) {
  const std::string what =
      fmt::format("{} {} no leader, so publishes at QoS 1 and 2 are not acknowledged.\n",
                  outage.shards, outage.shards == 1 ? "shard has" : "shards have");
  if (outage.absent.empty()) {
    return what + "A majority runs. If no election ends this within seconds, see the logs.\n";
  }
  return what + fmt::format(
                    "Start at least {} of these nodes with the directory that it had: {}. If they "
                    "run, this node is cut off from them.\nIf those directories are lost for good, "
                    "follow \"Recover from a lost majority\" in docs/operations/backup.md.\n",
                    outage.needed, visible(fmt::to_string(fmt::join(outage.absent, ", "))));
}

// Says what to do, unless all is well.
std::string advice_in(const admin::ClusterFacts& page) {
  std::string lines = page.outage ? outage_lines(*page.outage) : "";
  if (page.waits_for) {
    lines += fmt::format("The cluster waits: {}\n", visible(page.waits_for->detail));
  }
  if (!lines.empty()) {
    return lines;
  }
  for (const admin::MemberFacts& node : page.nodes) {
    if (node.state == "down") {
      lines += visible(node.address) +
               " is down. Start it; if its disk is lost, with an empty directory.\n";
    }
  }
  return lines;
}

int verdict_of(const admin::ClusterFacts& page) {
  if (page.outage) {
    return os::kExitOutage;
  }
  const bool are_well = std::ranges::all_of(page.nodes, [](const admin::MemberFacts& node) {
    return node.state == "up" &&
           (!node.replicas || node.replicas->copying + node.replicas->missing == 0);
  });
  return are_well && !page.waits_for ? os::kExitOk : os::kExitDegraded;
}

std::string level_hint(const admin::ClusterFacts& page) {
  if (!page.available_level) {
    return {};
  }
  return fmt::format(
      "Feature level {} is available. Run `godwit cluster raise-level` when you no longer want to "
      "roll back.\n",
      *page.available_level);
}

std::string edge_table_of(const admin::ClusterFacts& page) {
  if (page.edge_nodes.empty()) {
    return {};
  }
  std::vector<TableRow> rows{{"EDGE NODE", "ID", "STATE", "CLIENTS", "ZONE"}};
  for (const admin::MemberFacts& edge : page.edge_nodes) {
    rows.push_back({visible(edge.address), edge.id ? std::to_string(*edge.id) : "-",
                    visible(edge.state), std::to_string(edge.clients),
                    visible(edge.zone.value_or("-"))});
  }
  return "\n" + TableLayout().lines_of(rows);
}

std::string status_table_of(const admin::ClusterFacts& page) {
  if (page.nodes.empty()) {
    return "This node is alone: it has no cluster.members.\n" + level_hint(page);
  }
  std::vector<TableRow> rows{{"ADDRESS", "ID", "DISK", "STATE", "REPLICAS", "LEADS", "CLIENTS"}};
  const bool has_zones =
      std::ranges::any_of(page.nodes, [](const auto& node) { return node.zone.has_value(); });
  if (has_zones) {
    rows.back().emplace_back("ZONE");
  }
  std::string notes;
  for (const admin::MemberFacts& node : page.nodes) {
    rows.push_back(
        {visible(node.address), node.id ? std::to_string(*node.id) : "-",
         visible(node.disk.value_or("-")).substr(0, kDiskDigits), visible(node.state),
         node.replicas ? fmt::format("{} of {} vote", node.replicas->voting, groups_of(node)) : "-",
         std::to_string(node.shards_led), std::to_string(node.clients)});
    if (has_zones) {
      rows.back().push_back(visible(node.zone.value_or("-")));
    }
    notes += copy_line(node);
  }
  notes += page.rebalancing ? "A rebalance moves clients.\n" : "";
  notes += advice_in(page) + level_hint(page);
  return TableLayout().lines_of(rows) + edge_table_of(page) + (notes.empty() ? "" : "\n" + notes);
}

template <class Value>
Result<Value> read_status_page(std::string_view text, Value (*read)(const admin::ClusterFacts&)) {
  using admin::Json;
  // The library copies and compares nested values by recursion.
  constexpr int kDepthMax = 8;
  const auto is_shallow = [](int depth, Json::parse_event_t /*event*/, Json& /*value*/) {
    return depth <= kDepthMax;
  };
  try {
    const Json json = Json::parse(text, is_shallow);
    admin::ClusterFacts page;
    admin::fill(page, json);
    static_cast<void>(json.at("nodes"));
    page.outage = json.contains("outage") ? page.outage : guess_outage(page);
    return read(page);
  } catch (const Json::exception&) {
    return fail(Error{"its page /cluster is not that of a Godwit node"});
  }
}

}  // namespace

Result<std::string> cluster_table(std::string_view page) {
  return read_status_page(page, status_table_of);
}

int cluster_verdict(std::string_view page) {
  return read_status_page(page, verdict_of).value_or(os::kExitFailure);
}

int run_command(const ClusterStatusCommand& command) {
  const auto endpoint = endpoint_of(command.remote);
  if (!endpoint) {
    return config::report({endpoint.error()});
  }
  const net::HttpClient client(*endpoint);
  const auto get = [&](const std::string& path) -> Result<std::string> {
    auto response = client.send({"GET", path}, kStatusDeadline);
    if (response && response->status == 200) {
      return std::move(response->body);
    }
    return fail(Error{fmt::format(
        "cannot get {} from {}", path,
        response ? endpoint->url + ": it does not have that page" : response.error().text)});
  };
  const auto page = get("/cluster");
  const auto table = page ? cluster_table(*page) : page;
  if (!table) {
    fmt::print(stderr, "godwit: {}{}\n--http names the address that is the http.bind of a node.\n",
               page ? command.remote.address + ": " : "", table.error().text);
    return os::kExitFailure;
  }
  if (print_text(command.json ? *page : *table) != os::kExitOk) {
    return os::kExitFailure;
  }
  if (!command.check) {
    return os::kExitOk;
  }
  // The page of a node that starts, or runs alone, shows nothing wrong.
  const int verdict = cluster_verdict(*page);
  if (verdict == os::kExitOk && !get("/readyz")) {
    fmt::print(stderr, "godwit: this node is not ready. Its page /readyz says why.\n");
    return os::kExitDegraded;
  }
  return verdict;
}

}  // namespace godwit::cli
