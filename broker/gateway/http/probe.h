// The probe holds the metrics of the HTTP door, which docs/operations/metrics.md describes.
#pragma once

#include <vector>

#include "base/telemetry/metrics.h"
#include "broker/gateway/http/call.h"

namespace godwit::door {

struct Probe {
  explicit Probe(MetricSheet& sheet)
      : connections(sheet.add(
            {MetricKind::kGauge, "godwit_door_connections", "Open connections of the HTTP door."})),
        held_bytes(sheet.add(
            {MetricKind::kGauge, "godwit_door_held_bytes",
             "Bytes of unanswered requests and unacknowledged batches at the HTTP door."})),
        unread(
            sheet.add({MetricKind::kCounter, "godwit_door_unread_total",
                       "Connections that the HTTP door closed because their peers did not read."})),
        moves(sheet.add({MetricKind::kCounter, "godwit_door_moves_total",
                         "Requests whose connection moved to the I/O thread that serves them."})) {
    for (const Route& route : kRoutes) {
      requests.push_back(&sheet.add({MetricKind::kCounter, "godwit_door_requests_total",
                                     "Valid requests at the HTTP door.", "route", route.name}));
    }
    for (const ProblemRow& problem : kProblems) {
      refused.push_back(&sheet.add({MetricKind::kCounter, "godwit_door_refused_total",
                                    "Requests and streams that the HTTP door ended with an error.",
                                    "reason", problem.name}));
    }
  }

  Metric& connections;
  Metric& held_bytes;
  Metric& unread;
  Metric& moves;
  std::vector<Metric*> requests;  // The index is a Call::Kind.
  std::vector<Metric*> refused;   // The index is a Problem::Kind.
};

}  // namespace godwit::door
