#include "broker/admin/handlers.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "broker/admin/metrics_text.h"
#include "broker/admin/process_metrics.h"

namespace godwit::admin {
namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kText = "text/plain; charset=utf-8";

Response text(unsigned status, std::string body) { return {status, kText, std::move(body) + '\n'}; }

Response json(const Json& value) {
  return {200, "application/json",
          value.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n'};
}

void add_readiness(Readiness readiness, MetricSheet& sheet) {
  sheet.add({MetricKind::kGauge, "godwit_ready", "1 while /readyz answers 200."})
      .set(readiness == Readiness::kReady ? 1 : 0);
  for (const NotReady& one : kNotReady) {
    sheet
        .add({MetricKind::kGauge, "godwit_not_ready",
              "1 for the reason for which /readyz answers 503.", "reason", one.label})
        .set(readiness == one.readiness ? 1 : 0);
  }
}

Response metrics(const Operations& operations) {
  MetricSheet readiness;
  add_readiness(operations.readiness(), readiness);
  std::vector<const MetricSheet*> sheets = operations.sheets();
  sheets.push_back(&readiness);
  // The content type names the version of the exposition format, as Prometheus requires.
  return {200, "text/plain; version=0.0.4; charset=utf-8",
          metrics_text(sheets, read_process_metrics(), operations.version())};
}

Response livez(const Operations& /*operations*/) { return text(200, "ok"); }

Response readyz(const Operations& operations) {
  const auto* why = std::ranges::find(kNotReady, operations.readiness(), &NotReady::readiness);
  return why == kNotReady.end() ? text(200, "ok")
                                : text(503, "not ready: " + std::string(why->text));
}

Response version(const Operations& operations) {
  const Version version = operations.version();
  return json(
      {{"version", version.version}, {"revision", version.revision}, {"build", version.build}});
}

Json json_of(const ClusterReplicas& replicas) {
  return {{"voting", replicas.voting},       {"following", replicas.following},
          {"copying", replicas.copying},     {"missing", replicas.missing},
          {"receiving", replicas.receiving}, {"copied_bytes", replicas.copied_bytes}};
}

Json json_of(const ClusterWait& wait) {
  return {{"reason", wait.reason}, {"address", wait.address}, {"detail", wait.detail}};
}

Response cluster(const Operations& operations) {
  const Cluster cluster = operations.cluster();
  Json nodes = Json::array();
  for (const ClusterNode& node : cluster.nodes) {
    nodes.push_back({{"node", node.node},
                     {"address", node.address},
                     {"id", node.id != 0 ? Json(node.id) : Json()},
                     {"disk", !node.disk.empty() ? Json(node.disk) : Json()},
                     {"state", node.state},
                     {"reaches", node.reaches},
                     {"clients", node.clients},
                     {"shards_led", node.shards_led},
                     {"zone", !node.zone.empty() ? Json(node.zone) : Json()},
                     {"moves_clients", node.moves_clients},
                     {"replicas", node.replicas ? json_of(*node.replicas) : Json()}});
  }
  return json({{"nodes", std::move(nodes)},
               {"version", cluster.version},
               {"level", cluster.level},
               {"rebalancing", cluster.is_rebalancing},
               {"waits_for", cluster.wait ? json_of(*cluster.wait) : Json()}});
}

Response index(const Operations& operations);

struct Page {
  std::string_view path;
  Response (*respond)(const Operations&);
  std::string_view what;
};

constexpr std::array kPages{
    Page{"/", index, "this list"},
    Page{"/metrics", metrics, "metrics for Prometheus; docs/operations/metrics.md explains them"},
    Page{"/livez", livez, "200 while the process works"},
    Page{"/readyz", readyz, "200 while clients are taken, else 503"},
    Page{"/version", version, "version and build"},
    Page{"/cluster", cluster, "all nodes, as this one knows them"},
};

Response index(const Operations& operations) {
  std::string body = "Godwit " + operations.version().version + "\n";
  for (const Page& page : kPages) {
    body += '\n';
    body += page.path;
    body.append(12 - page.path.size(), ' ');
    body += page.what;
  }
  return text(200, std::move(body));
}

}  // namespace

Response Handlers::handle(const Request& request) const {
  const std::string_view path = request.target.substr(0, request.target.find('?'));
  for (const Page& page : kPages) {
    if (page.path == path) {
      return page.respond(operations_);
    }
  }
  return text(404, "there is no such page; / lists what there is");
}

}  // namespace godwit::admin
