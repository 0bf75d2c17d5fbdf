// The probe holds the metrics of the relay, which docs/operations/metrics.md describes.
#pragma once

#include <array>
#include <vector>

#include "base/telemetry/metrics.h"

namespace godwit::relay {

// The node closes a client's connection for these reasons, without a frame of AMQP.
enum class Cut : std::uint8_t {
  kFull,
  kCrowdedOut,
  kNoLogin,
  kNoProcess,
  kTooManyChannels,
  kMemory
};

struct CutRow {
  std::string_view label;
  std::string_view detail;
};
inline constexpr std::array kCuts = {
    CutRow{"full", "the node has amqp.connections_max connections"},
    CutRow{"crowded_out", "it had not logged in, and a newer connection needed its place"},
    CutRow{"no_login", "it did not log in in time"},
    CutRow{"no_process", "the AMQP process does not run"},
    CutRow{"too_many_links", "too many of its closed links still wait for the broker"},
    CutRow{"memory", "messages of more than amqp.memory_bytes_max wait for the broker"},
};

struct Probe {
  Probe(MetricSheet& sheet, const std::vector<MetricName>& child_metrics)
      : connections(sheet.add({MetricKind::kGauge, "godwit_amqp_connections",
                               "AMQP connections that hold a place."})),
        held_bytes(sheet.add({MetricKind::kGauge, "godwit_amqp_held_bytes",
                              "Bytes from the AMQP process that wait for the broker."})),
        process_up(sheet.add(
            {MetricKind::kGauge, "godwit_amqp_process_up", "1 while the AMQP process answers."})),
        exited(failures(sheet, "exited")),
        hung(failures(sheet, "hung")),
        violations(failures(sheet, "violation")) {
    for (const CutRow& cut : kCuts) {
      cuts.push_back(&sheet.add({MetricKind::kCounter, "godwit_amqp_connections_cut_total",
                                 "AMQP connections that the node closed without an AMQP frame.",
                                 "reason", cut.label}));
    }
    for (const MetricName& name : child_metrics) {
      of_child.push_back(&sheet.add(name));
    }
  }
  static Metric& failures(MetricSheet& sheet, std::string_view reason) {
    return sheet.add({MetricKind::kCounter, "godwit_amqp_process_failures_total",
                      "AMQP processes that ended, or that the node had to end.", "reason", reason});
  }

  Metric& connections;
  Metric& held_bytes;
  Metric& process_up;
  Metric& exited;
  Metric& hung;
  Metric& violations;
  std::vector<Metric*> cuts;  // The index is a Cut.
  std::vector<Metric*> of_child;
};

}  // namespace godwit::relay
