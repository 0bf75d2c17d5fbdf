#include "broker/app/tools/cluster_status.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

#include "broker/app/config/print/report.h"
#include "broker/app/system/clocks.h"
#include "broker/app/system/exit_code.h"
#include "broker/app/tools/running_node.h"
#include "broker/app/tools/table_text.h"
#include "broker/net/client/http_client.h"

namespace godwit::app {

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

std::string replicas_cell(const Page& node) {
  const Page replicas = node.value("replicas", Page());
  if (replicas.is_null()) {
    return "-";
  }
  const auto count = [&](const char* name) { return count_in(replicas.at(name)); };
  const std::uint64_t following = replicas.contains("following") ? count("following") : 0;
  return fmt::format("{} of {} vote", count("voting"),
                     count("voting") + following + count("copying") + count("missing"));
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
  if (const Page wait = page.value("waits_for", Page()); !wait.is_null()) {
    notes += fmt::format("The cluster waits: {}\n", cell(wait, "detail"));
  }
  return TableLayout().lines_of(rows) + (notes.empty() ? "" : "\n" + notes);
}

}  // namespace

Result<std::string> cluster_table(std::string_view page) {
  // The library copies and compares nested values by recursion.
  constexpr int kDepthMax = 8;
  const auto is_shallow = [](int depth, Page::parse_event_t /*event*/, Page& /*value*/) {
    return depth <= kDepthMax;
  };
  try {
    return status_table_of(Page::parse(page, is_shallow));
  } catch (const Page::exception&) {
    return fail(Error{"its page /cluster is not that of a Godwit node"});
  }
}

int run_cluster_status(const ClusterStatusCommand& command) {
  const auto server = server_at(command.address);
  if (!server) {
    return report({Error{"--http: must be HOST:PORT, such as localhost:9883"}});
  }
  const BootClock clock;
  const auto page = net::http_get(*server, "/cluster", clock, clock.now() + kStatusDeadline);
  const auto table = page ? cluster_table(*page) : page;
  if (!table) {
    fmt::print(stderr, "godwit: {}{}\n--http names the address that is the http.bind of a node.\n",
               page ? command.address + ": " : "", table.error().text);
    return kExitFailure;
  }
  const std::string& text = command.json ? *page : *table;
  const bool is_written = std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
  return is_written && std::fflush(stdout) == 0 ? kExitOk : kExitFailure;
}

}  // namespace godwit::app
