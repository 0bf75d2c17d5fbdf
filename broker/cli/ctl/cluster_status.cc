#include "broker/cli/ctl/cluster_status.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <initializer_list>
#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

#include "base/os/clocks.h"
#include "base/os/exit_code.h"
#include "broker/admin/operations.h"
#include "broker/cli/common/running_node.h"
#include "broker/cli/common/table_text.h"
#include "broker/config/print/report.h"
#include "broker/net/client/http_client.h"

namespace godwit::cli {

namespace {

using Page = nlohmann::json;

constexpr Duration kStatusDeadline = std::chrono::seconds(10);
constexpr std::size_t kDiskDigits = 8;

std::string visible(std::string text) {
  std::ranges::replace_if(
      text, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return text;
}

// The library would convert a negative or fractional number without a check.
std::uint64_t count_in(const Page& value) { return value.get_ref<const std::uint64_t&>(); }

// Returns "-" for a field that is null, or that the node's version does not have.
std::string cell(const Page& object, const char* name) {
  const auto field = object.find(name);
  if (field == object.end() || field->is_null()) {
    return "-";
  }
  return field->is_string() ? visible(field->get<std::string>()) : std::to_string(count_in(*field));
}

// Returns 0 if the page does not say.
std::uint64_t replicas_in(const Page& node, std::initializer_list<const char*> conditions) {
  const Page replicas = node.value("replicas", Page());
  std::uint64_t sum = 0;
  for (const char* condition : conditions) {
    sum += replicas.contains(condition) ? count_in(replicas.at(condition)) : 0;
  }
  return sum;
}

std::uint64_t groups_of(const Page& node) {
  return replicas_in(node, {"voting", "following", "copying", "missing"});
}

std::string replicas_cell(const Page& node) {
  return node.value("replicas", Page()).is_null()
             ? "-"
             : fmt::format("{} of {} vote", replicas_in(node, {"voting"}), groups_of(node));
}

std::string copy_line(const Page& node) {
  const Page replicas = node.value("replicas", Page());
  if (replicas.is_null() || replicas.at("copying") == 0) {
    return {};
  }
  std::vector<std::uint64_t> shards;
  for (const Page& shard : replicas.at("receiving").get<std::vector<Page>>()) {
    shards.push_back(count_in(shard));
  }
  const double mebibytes = replicas.at("copied_bytes").get<double>() / (1U << 20U);
  return fmt::format(
      "{} copies {} replicas. It has received {:.1f} MiB{}.\n", cell(node, "address"),
      cell(replicas, "copying"), mebibytes,
      shards.empty() ? "" : fmt::format("; shards on their way: {}", fmt::join(shards, ", ")));
}

// A node of 0.2.0 names no outage, but says how many shards each node leads.
admin::ClusterOutage guess_outage(const Page& page) {
  admin::ClusterOutage outage;
  std::uint64_t groups = 0;
  std::uint64_t led = 1;  // The page leaves the meta group out.
  for (const Page& node : page.at("nodes")) {
    groups = std::max(groups, groups_of(node));
    led += count_in(node.value("shards_led", Page(0U)));
    if (const std::string state = cell(node, "state");
        state == "down" || state == "waits for admission") {
      outage.absent.push_back(cell(node, "address"));
    }
  }
  if (outage.absent.size() > 1 && groups > led && cell(page, "version") != "0") {
    outage.shards = groups - led;
    outage.needed = outage.absent.size() - 1;
  }
  return outage;
}

admin::ClusterOutage outage_in(const Page& page) {
  if (!page.contains("outage")) {
    return guess_outage(page);
  }
  const Page& outage = page.at("outage");
  if (outage.is_null()) {
    return {};
  }
  return {count_in(outage.at("shards")), outage.at("absent").get<std::vector<std::string>>(),
          count_in(outage.at("needed"))};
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
std::string advice_in(const Page& page) {
  const admin::ClusterOutage outage = outage_in(page);
  std::string lines = outage.shards > 0 ? outage_lines(outage) : "";
  if (const Page wait = page.value("waits_for", Page()); !wait.is_null()) {
    lines += fmt::format("The cluster waits: {}\n", cell(wait, "detail"));
  }
  if (!lines.empty()) {
    return lines;
  }
  for (const Page& node : page.at("nodes")) {
    if (cell(node, "state") == "down") {
      lines += cell(node, "address") +
               " is down. Start it; if its disk is lost, with an empty directory.\n";
    }
  }
  return lines;
}

int verdict_of(const Page& page) {
  if (outage_in(page).shards > 0) {
    return os::kExitOutage;
  }
  const Page& nodes = page.at("nodes");
  const bool are_well = std::all_of(nodes.begin(), nodes.end(), [](const Page& node) {
    return cell(node, "state") == "up" && replicas_in(node, {"copying", "missing"}) == 0;
  });
  return are_well && page.value("waits_for", Page()).is_null() ? os::kExitOk : os::kExitDegraded;
}

std::string status_table_of(const Page& page) {
  const auto nodes = page.at("nodes").get<std::vector<Page>>();
  if (nodes.empty()) {
    return "This node is alone: it has no cluster.members.\n";
  }
  std::vector<TableRow> rows{{"ADDRESS", "ID", "DISK", "STATE", "REPLICAS", "LEADS", "CLIENTS"}};
  const bool has_zones =
      std::ranges::any_of(nodes, [](const Page& node) { return cell(node, "zone") != "-"; });
  if (has_zones) {
    rows.back().emplace_back("ZONE");
  }
  std::string notes;
  for (const Page& node : nodes) {
    rows.push_back({cell(node, "address"), cell(node, "id"),
                    cell(node, "disk").substr(0, kDiskDigits), cell(node, "state"),
                    replicas_cell(node), cell(node, "shards_led"), cell(node, "clients")});
    if (has_zones) {
      rows.back().push_back(cell(node, "zone"));
    }
    notes += copy_line(node);
  }
  if (page.value("rebalancing", Page()) == true) {
    notes += "A rebalance moves clients.\n";
  }
  notes += advice_in(page);
  return TableLayout().lines_of(rows) + (notes.empty() ? "" : "\n" + notes);
}

template <class Value>
Result<Value> read_status_page(std::string_view page, Value (*read)(const Page&)) {
  // The library copies and compares nested values by recursion.
  constexpr int kDepthMax = 8;
  const auto is_shallow = [](int depth, Page::parse_event_t /*event*/, Page& /*value*/) {
    return depth <= kDepthMax;
  };
  try {
    return read(Page::parse(page, is_shallow));
  } catch (const Page::exception&) {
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
  const auto server = server_at(command.address);
  if (!server) {
    return config::report({Error{"--http: must be HOST:PORT, such as localhost:9883"}});
  }
  const os::BootClock clock;
  const auto page = net::http_get(*server, "/cluster", clock, clock.now() + kStatusDeadline);
  const auto table = page ? cluster_table(*page) : page;
  if (!table) {
    fmt::print(stderr, "godwit: {}{}\n--http names the address that is the http.bind of a node.\n",
               page ? command.address + ": " : "", table.error().text);
    return os::kExitFailure;
  }
  const std::string& text = command.json ? *page : *table;
  const bool is_written = std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
  if (!is_written || std::fflush(stdout) != 0) {
    return os::kExitFailure;
  }
  if (!command.check) {
    return os::kExitOk;
  }
  // The page of a node that starts, or runs alone, shows nothing wrong.
  const int verdict = cluster_verdict(*page);
  if (verdict == os::kExitOk &&
      !net::http_get(*server, "/readyz", clock, clock.now() + kStatusDeadline)) {
    fmt::print(stderr, "godwit: this node is not ready. Its page /readyz says why.\n");
    return os::kExitDegraded;
  }
  return verdict;
}

}  // namespace godwit::cli
