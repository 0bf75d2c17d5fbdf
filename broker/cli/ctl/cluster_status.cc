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
#include "cluster/membership/features.h"

namespace godwit::cli {

namespace {

constexpr Duration kStatusDeadline = std::chrono::seconds(10);
constexpr std::size_t kDiskDigits = 8;

std::string visible(std::string text) {
  std::ranges::replace_if(text, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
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

std::string lost_lines(const admin::ClusterOutage& outage) {
  std::string lines =
      fmt::format("Lost shards: {}. Clients and publishes that need them are refused.\n",
                  fmt::join(outage.lost, ", "));
  if (!outage.excluded.empty()) {
    lines +=
        fmt::format("Excluded shards: {}. Their sessions and groups miss what is published now.\n",
                    fmt::join(outage.excluded, ", "));
  }
  return lines;
}

std::string outage_lines(const admin::ClusterOutage& outage) {
  const std::string what =
      !outage.lost.empty()
          ? lost_lines(outage)
          : fmt::format("{} {} no leader, so publishes at QoS 1 and 2 are not acknowledged.\n",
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
      lines +=
          visible(node.address) +
          (page.is_spread && node.replicas_held == 0
               ? " is down, and has no shards. Start it, or use `godwit cluster remove NODE`.\n"
               : " is down. Start it; if its disk is lost, with an empty directory.\n");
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
  // A script for an earlier version waits for the level that was the newest then.
  std::string lower;
  for (const membership::LevelRow& row : membership::kLevels) {
    if (page.next_level && row.level >= *page.next_level && row.level > membership::kChangesLevel &&
        row.level < *page.available_level) {
      lower += fmt::format("Feature level {} is available. ", row.level);
    }
  }
  return lower + fmt::format(
                     "Feature level {} is available. Run `godwit cluster raise-level` when you no "
                     "longer want to "
                     "roll back.\n",
                     *page.available_level);
}

std::string copies_lines(const admin::ClusterFacts& page) {
  if (!page.is_spread) {
    return {};
  }
  const std::uint64_t nodes = page.failures_tolerated.value_or(0);
  std::string lines = fmt::format(
      "The cluster keeps {} of each shard. {} may fail now.\n", admin::copies_in_words(page.copies),
      nodes == 0 ? "No node" : fmt::format("Any {} of the nodes", nodes));
  if (page.replicas_to_move > 0) {
    lines += fmt::format("Replicas still to move: {}.\n", page.replicas_to_move);
  }
  return lines;
}

// Returns a row for each node and a column for each shard, in blocks that fit a terminal.
std::string shard_picture_of(const admin::ClusterFacts& page) {
  constexpr std::size_t kInColumn = 8;
  constexpr std::size_t kInBlock = 64;
  const std::size_t count = page.nodes.empty() ? 0 : page.nodes.front().shards.size();
  if (count == 0) {
    return "\nThis node does not say which node has which shard.\n";
  }
  std::string picture;
  for (std::size_t block = 0; block < count; block += kInBlock) {
    std::vector<TableRow> rows{{"SHARDS"}};
    for (const admin::MemberFacts& node : page.nodes) {
      rows.push_back({visible(node.address)});
    }
    for (std::size_t first = block; first < std::min(count, block + kInBlock); first += kInColumn) {
      rows.front().push_back(std::to_string(first));
      for (std::size_t node = 0; node < page.nodes.size(); ++node) {
        const std::string& letters = page.nodes[node].shards;
        rows[node + 1].push_back(
            visible(letters.substr(std::min(first, letters.size()), kInColumn)));
      }
    }
    picture += '\n' + TableLayout().lines_of(rows);
  }
  return picture + admin::kShardLetters + '\n';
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
  if (page.is_spread) {
    rows.back().insert(rows.back().end(), {"SHARDS", "TO MOVE"});
  }
  std::string notes = copies_lines(page);
  for (const admin::MemberFacts& node : page.nodes) {
    rows.push_back(
        {visible(node.address), node.id ? std::to_string(*node.id) : "-",
         visible(node.disk.value_or("-")).substr(0, kDiskDigits), visible(node.state),
         node.replicas ? fmt::format("{} of {} vote", node.replicas->voting, groups_of(node)) : "-",
         std::to_string(node.shards_led), std::to_string(node.clients)});
    if (has_zones) {
      rows.back().push_back(visible(node.zone.value_or("-")));
    }
    if (page.is_spread) {
      rows.back().push_back(std::to_string(node.replicas_held));
      rows.back().push_back(std::to_string(node.replicas_to_move));
    }
    notes += copy_line(node);
  }
  notes += page.rebalancing ? "A rebalance moves clients.\n" : "";
  notes += advice_in(page) + level_hint(page);
  return TableLayout().lines_of(rows) + edge_table_of(page) + (notes.empty() ? "" : "\n" + notes);
}

std::string status_with_shards(const admin::ClusterFacts& page) {
  return status_table_of(page) + shard_picture_of(page);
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

bool may_block(const admin::ClusterFacts& page) {
  return page.outage && page.outage->lost != page.outage->excluded;
}

Result<admin::Json> ask_for_blocking(const ClusterStatusCommand& command) {
  // The node on this machine may belong to another cluster than the one that --http names.
  if (command.has_address && command.remote.token_file.empty()) {
    return fail(Error{"they need --token-file, or --directory instead of --http."});
  }
  const auto node = RunningNode::find(command.sources, command.directory,
                                      command.has_address ? command.remote : RemoteNode());
  if (!node) {
    return fail(node.error().front());
  }
  auto answer = node->call("GET", "cluster/blocking");
  if (!answer) {
    return fail(Error{answer.error().text});
  }
  return Result<admin::Json>(std::in_place, *std::move(answer));
}

std::string blocking_lines(const admin::Json& blocking) {
  constexpr std::string_view kColumns = "subscriptions filter";
  std::vector<TableRow> rows{heading_of(kColumns)};
  for (const admin::Json& one : blocking.value("filters", admin::Json::array())) {
    rows.push_back(row_of(one, kColumns));
  }
  std::string lines =
      fmt::format("Subscriptions that block publishes: {}.\n", cell_of(blocking, "subscriptions"));
  lines += rows.size() > 1 ? TableLayout().lines_of(rows) : "";
  for (const admin::Json& one : blocking.value("missing", admin::Json::array())) {
    lines += "There may be more. " + cell_of(one, "reason") + '\n';
  }
  return lines;
}

std::string status_output(const ClusterStatusCommand& command, const std::string& page,
                          const std::string& table) {
  if (!read_status_page(page, may_block).value_or(false)) {
    return command.json ? page : table;
  }
  const auto blocking = ask_for_blocking(command);
  if (command.json) {
    admin::Json whole = admin::parse_json(page).value_or(admin::Json::object());
    whole["blocking"] = blocking ? *blocking : admin::Json();
    return admin::text_of(whole) + '\n';
  }
  return table + '\n' +
         (blocking
              ? blocking_lines(*blocking)
              : "The filters that block publishes are not shown: " + blocking.error().text + '\n') +
         "`godwit cluster exclude --all --accept-loss` lets publishes go on without these "
         "subscribers.\n";
}

// Without any flag, the usual address comes before the configuration, as scripts expect.
Result<net::HttpEndpoint, Problems> endpoint_for(const ClusterStatusCommand& command) {
  if (!command.has_address && (!command.directory.empty() || command.sources.file)) {
    return socket_of(command.sources, command.directory);
  }
  const auto address = endpoint_of(command.remote);
  if (!address) {
    return fail(Problems{address.error()});
  }
  if (!command.has_address && !answers(*address)) {
    if (auto socket = socket_of(command.sources, {}); socket && answers(*socket)) {
      return socket;
    }
  }
  return *address;
}

}  // namespace

Result<std::string> cluster_table(std::string_view page, bool with_shards) {
  return read_status_page(page, with_shards ? status_with_shards : status_table_of);
}

int cluster_verdict(std::string_view page) {
  return read_status_page(page, verdict_of).value_or(os::kExitFailure);
}

int run_command(const ClusterStatusCommand& command) {
  const auto endpoint = endpoint_for(command);
  if (!endpoint) {
    return config::report(endpoint.error());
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
  const auto table = page ? cluster_table(*page, command.shards) : page;
  if (!table) {
    const bool is_local = !endpoint->unix_socket.empty();
    const std::string& place = is_local ? endpoint->unix_socket : command.remote.address;
    fmt::print(
        stderr, "godwit: {}{}\n{}\n", page ? place + ": " : "", table.error().text,
        is_local ? kLocalAdvice : "--http names the address that is the http.bind of a node.");
    return os::kExitFailure;
  }
  if (print_text(status_output(command, *page, *table)) != os::kExitOk) {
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
