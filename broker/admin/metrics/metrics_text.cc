#include "broker/admin/metrics/metrics_text.h"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <limits>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.h"

namespace godwit::admin {
namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;

// A family holds the sums of one metric name over all sheets, keyed by label and label value.
struct Family {
  const MetricName* name = nullptr;
  std::map<std::pair<std::string_view, std::string_view>, std::int64_t> sums;
};

MetricType type_of(MetricKind kind) {
  return kind == MetricKind::kCounter ? MetricType::Counter : MetricType::Gauge;
}

// The result is sorted by name, so that two scrapes can be compared.
std::map<std::string_view, Family> add_up(std::span<const MetricSheet* const> sheets) {
  std::map<std::string_view, Family> families;
  for (const MetricSheet* sheet : sheets) {
    for (const MetricSheet::Row& row : sheet->rows()) {
      Family& family = families[row.name.name];
      if (family.name == nullptr) {
        family.name = &row.name;
      }
      CHECK(family.name->kind == row.name.kind);
      family.sums[{row.name.label, row.name.label_value}] += row.metric.read();
    }
  }
  return families;
}

ClientMetric value_of(MetricKind kind, double value) {
  ClientMetric metric;
  // Only the value that matches the family's type is written.
  (kind == MetricKind::kCounter ? metric.counter.value : metric.gauge.value) = value;
  return metric;
}

MetricFamily family_of(const Family& family) {
  const MetricName& name = *family.name;
  MetricFamily result{std::string(name.name), std::string(name.help), type_of(name.kind), {}};
  for (const auto& [label, sum] : family.sums) {
    ClientMetric metric = value_of(name.kind, static_cast<double>(sum) * name.scale);
    if (!label.first.empty()) {
      metric.label.push_back({std::string(label.first), std::string(label.second)});
    }
    result.metric.push_back(std::move(metric));
  }
  return result;
}

ClientMetric buckets_of(const Histogram::Totals& totals) {
  constexpr double kMicrosecondsOfSecond = 1e6;
  ClientMetric metric;
  metric.histogram.sample_sum = totals.seconds;
  for (std::size_t bucket = 0; bucket < Histogram::kBuckets; ++bucket) {
    metric.histogram.sample_count += totals.counts.at(bucket);
    metric.histogram.bucket.push_back(
        {metric.histogram.sample_count,
         bucket < Histogram::kBoundsMicroseconds.size()
             ? Histogram::kBoundsMicroseconds.at(bucket) / kMicrosecondsOfSecond
             : std::numeric_limits<double>::infinity()});
  }
  return metric;
}

// Every histogram has a label.
void append_histograms(std::span<const MetricSheet* const> sheets,
                       std::vector<MetricFamily>& families) {
  std::map<std::pair<std::string_view, std::string_view>,
           std::pair<const MetricName*, Histogram::Totals>>
      sums;
  for (const MetricSheet* sheet : sheets) {
    for (const auto& row : sheet->histograms()) {
      auto& [name, totals] = sums[{row.name.name, row.name.label_value}];
      name = &row.name;
      row.metric.add_to(totals);
    }
  }
  for (const auto& [key, sum] : sums) {
    const MetricName& name = *sum.first;
    if (families.back().name != name.name) {
      families.push_back(
          {std::string(name.name), std::string(name.help), MetricType::Histogram, {}});
    }
    families.back().metric.emplace_back(buckets_of(sum.second)).label = {
        {std::string(name.label), std::string(name.label_value)}};
  }
}

// The samples of OpenMetrics are those of Prometheus. Its comments name a counter without "_total",
// and it has a last line.
std::string open_metrics_of(const std::vector<MetricFamily>& families) {
  constexpr std::string_view kTotal = "_total";
  std::string all;
  for (const MetricFamily& family : families) {
    std::string text = prometheus::TextSerializer().Serialize({family});
    if (family.type == MetricType::Counter && family.name.ends_with(kTotal)) {
      for (const std::string comment : {"# HELP ", "# TYPE "}) {
        const std::string start = comment + family.name;
        text.erase(text.find(start) + start.size() - kTotal.size(), kTotal.size());
      }
    }
    all += text;
  }
  return all + "# EOF\n";
}

MetricFamily single(const char* name, const char* help, MetricKind kind, double value) {
  return {name, help, type_of(kind), {value_of(kind, value)}};
}

void append_process(const ProcessMetrics& process, std::vector<MetricFamily>& families) {
  families.push_back(single("godwit_process_resident_memory_bytes",
                            "Memory of the process that is in RAM.", MetricKind::kGauge,
                            static_cast<double>(process.resident_memory_bytes)));
  families.push_back(single("godwit_process_open_fds", "Open file descriptors.", MetricKind::kGauge,
                            static_cast<double>(process.open_descriptors)));
  families.push_back(single("godwit_process_max_fds", "File descriptors the process may open.",
                            MetricKind::kGauge, static_cast<double>(process.descriptors_max)));
  families.push_back(single("godwit_process_cpu_seconds_total",
                            "Time on a CPU, of all threads, in user and kernel.",
                            MetricKind::kCounter, process.cpu_seconds));
  families.push_back(single("godwit_process_start_time_seconds",
                            "When the process was started, in seconds since 1970.",
                            MetricKind::kGauge, process.start_time_seconds));
}

void append_threads(const ProcessMetrics& process, std::vector<MetricFamily>& families) {
  families.push_back(single("godwit_process_granted_cpus",
                            "The CPU quota, or else the cores on which the process may run.",
                            MetricKind::kGauge,
                            static_cast<double>(process.grant.millicores) / 1e3));
  families.push_back(single("godwit_process_throttled_seconds_total",
                            "Time in which a CPU quota held the process back, of all cores.",
                            MetricKind::kCounter,
                            static_cast<double>(process.grant.throttled_microseconds) / 1e6));
  const auto append = [&](const char* name, const char* help, std::uint64_t ThreadTimes::* field) {
    families.push_back({name, help, MetricType::Counter, {}});
    for (const ThreadTimes& times : process.threads) {
      ClientMetric metric = value_of(MetricKind::kCounter, static_cast<double>(times.*field) / 1e6);
      metric.label.push_back({"thread", times.thread});
      families.back().metric.push_back(std::move(metric));
    }
  };
  append("godwit_thread_cpu_seconds_total", "Time of a thread on a CPU, in user and kernel.",
         &ThreadTimes::cpu_microseconds);
  append("godwit_thread_waiting_seconds_total", "Time in which a thread waited for a core.",
         &ThreadTimes::waiting_microseconds);
}

MetricFamily build_info(const Version& version) {
  ClientMetric metric = value_of(MetricKind::kGauge, 1);
  metric.label = {
      {"version", version.version}, {"revision", version.revision}, {"build", version.build}};
  return {"godwit_build_info",
          "Always 1; the labels say what is running.",
          MetricType::Gauge,
          {metric}};
}

}  // namespace

std::string metrics_text(std::span<const MetricSheet* const> sheets, const ProcessMetrics& process,
                         const Version& version, MetricsFormat format) {
  std::vector<MetricFamily> families{build_info(version)};
  append_process(process, families);
  append_threads(process, families);
  for (const auto& [name, family] : add_up(sheets)) {
    families.push_back(family_of(family));
  }
  append_histograms(sheets, families);
  return format == MetricsFormat::kOpenMetrics ? open_metrics_of(families)
                                               : prometheus::TextSerializer().Serialize(families);
}

}  // namespace godwit::admin
