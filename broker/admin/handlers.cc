#include "broker/admin/handlers.h"

#include <algorithm>
#include <array>
#include <utility>

#include "broker/admin/agent/json_values.h"
#include "broker/admin/cluster_page.h"
#include "broker/admin/metrics/metrics_text.h"
#include "broker/admin/metrics/process_metrics.h"
#include "broker/admin/page/page.h"
#include "broker/http/conditions.h"
#include "broker/http/parts.h"
#include "broker/http/writer.h"

namespace godwit::admin {
namespace {

constexpr const char* kText = "text/plain; charset=utf-8";

Response text(unsigned status, std::string body) { return {status, kText, std::move(body) + '\n'}; }

Response json(const Json& value) { return {200, "application/json", text_of(value) + '\n'}; }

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

bool prefers_to_text(std::string_view type, const Request& request) {
  const std::string_view accept = request.field("Accept");
  return http::weight_of(type, accept) > http::weight_of("text/plain", accept);
}

Response metrics(const Operations& operations, const Request& request) {
  MetricSheet current;
  add_readiness(operations.readiness(), current);
  operations.add_changing_metrics(current);
  std::vector<const MetricSheet*> sheets = operations.sheets();
  sheets.push_back(&current);
  // The content type names the version of the exposition format, as Prometheus requires.
  const bool is_open_metrics = prefers_to_text("application/openmetrics-text", request);
  return {200,
          is_open_metrics ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                          : "text/plain; version=0.0.4; charset=utf-8",
          metrics_text(sheets, read_process_metrics(operations.cpu_grant()), operations.version(),
                       is_open_metrics ? MetricsFormat::kOpenMetrics : MetricsFormat::kPrometheus)};
}

Response livez(const Operations& /*operations*/, const Request& /*request*/) {
  return text(200, "ok");
}

Response readyz(const Operations& operations, const Request& /*request*/) {
  const auto* why = std::ranges::find(kNotReady, operations.readiness(), &NotReady::readiness);
  return why == kNotReady.end() ? text(200, "ok")
                                : text(503, "not ready: " + std::string(why->text));
}

Response version(const Operations& operations, const Request& /*request*/) {
  const Version version = operations.version();
  return json(
      {{"version", version.version}, {"revision", version.revision}, {"build", version.build}});
}

Response cluster(const Operations& operations, const Request& /*request*/) {
  return json(json_of(operations.cluster()));
}

Response index(const Operations& operations, const Request& request);

struct OpenPage {
  std::string_view path;
  Response (*respond)(const Operations&, const Request&);
  std::string_view what;
};

constexpr std::array kPages{
    OpenPage{"/", index, "this list; a browser gets the web page"},
    OpenPage{"/metrics", metrics,
             "metrics for Prometheus; docs/operations/metrics.md explains them"},
    OpenPage{"/livez", livez, "200 while the process works"},
    OpenPage{"/readyz", readyz, "200 while clients are taken, else 503"},
    OpenPage{"/version", version, "version and build"},
    OpenPage{"/cluster", cluster, "all nodes, as this one knows them"},
};

Response index(const Operations& operations, const Request& request) {
  if (prefers_to_text("text/html", request)) {
    WebPage page = web_page(assembled_page());
    return {200,
            "text/html; charset=utf-8",
            std::move(page.html),
            {{"Content-Security-Policy", std::move(page.content_security_policy)},
             {"X-Content-Type-Options", "nosniff"}}};
  }
  std::string body = "Godwit " + operations.version().version + "\n";
  for (const OpenPage& page : kPages) {
    body += '\n';
    body += page.path;
    body.append(12 - page.path.size(), ' ');
    body += page.what;
  }
  return text(200, body + "\n/api/v1/    administration; /api/v1/openapi.json describes it");
}

}  // namespace

Response Handlers::handle(const Request& request) const {
  if (const auto unmet = http::unmet_field(request)) {
    return http::response_to(*unmet);
  }
  const std::string_view path = http::path_in(request.target);
  for (const OpenPage& page : kPages) {
    if (page.path == path) {
      return page.respond(operations_, request);
    }
  }
  return text(404, "there is no such page; / lists what there is");
}

}  // namespace godwit::admin
