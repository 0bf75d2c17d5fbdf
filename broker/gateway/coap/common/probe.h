// The probe holds the metrics of CoAP, which docs/operations/metrics.md describes.
#pragma once

#include <vector>

#include "base/telemetry/metrics.h"
#include "broker/gateway/coap/codec/problem.h"
#include "broker/gateway/coap/codec/request.h"

namespace godwit::coap {

struct Probe {
  explicit Probe(MetricSheet& sheet)
      : devices(sheet.add({MetricKind::kGauge, "godwit_coap_devices",
                           "CoAP endpoints for which the node keeps state."})),
        observations(sheet.add(
            {MetricKind::kGauge, "godwit_coap_observations", "Topics that CoAP devices observe."})),
        held_bytes(sheet.add({MetricKind::kGauge, "godwit_coap_held_bytes",
                              "Bytes of blocks and of waiting messages of CoAP devices."})),
        notifications(sheet.add({MetricKind::kCounter, "godwit_coap_notifications_total",
                                 "Notifications that CoAP devices have acknowledged."})),
        fetched(sheet.add({MetricKind::kCounter, "godwit_coap_fetched_total",
                           "Messages that CoAP devices have fetched and acknowledged."})),
        retransmissions(sheet.add({MetricKind::kCounter, "godwit_coap_retransmissions_total",
                                   "Confirmable CoAP messages that were sent again."})),
        unanswered(sheet.add({MetricKind::kCounter, "godwit_coap_unanswered_total",
                              "Confirmable CoAP messages that were given up unanswered."})),
        duplicates(sheet.add({MetricKind::kCounter, "godwit_coap_duplicates_total",
                              "Repeated CoAP requests that were not carried out again."})),
        forgotten(sheet.add(
            {MetricKind::kCounter, "godwit_coap_forgotten_early_total",
             "CoAP requests that were forgotten for lack of room while they could be repeated."})),
        logins_dropped(sheet.add({MetricKind::kCounter, "godwit_coap_logins_dropped_total",
                                  "CoAP logins, finished or not, that gave way to newer ones."})),
        malformed(sheet.add({MetricKind::kCounter, "godwit_coap_malformed_total",
                             "Datagrams that were no valid message for a CoAP server."})) {
    for (const std::string_view name : kRequestNames) {
      requests.push_back(&sheet.add({MetricKind::kCounter, "godwit_coap_requests_total",
                                     "Valid CoAP requests; each block counts.", "route", name}));
    }
    for (const ProblemRow& problem : kProblems) {
      refused.push_back(&sheet.add({MetricKind::kCounter, "godwit_coap_refused_total",
                                    "CoAP requests and observations that ended with an error.",
                                    "reason", problem.name}));
    }
  }

  Metric& devices;
  Metric& observations;
  Metric& held_bytes;
  Metric& notifications;
  Metric& fetched;
  Metric& retransmissions;
  Metric& unanswered;
  Metric& duplicates;
  Metric& forgotten;
  Metric& logins_dropped;
  Metric& malformed;
  std::vector<Metric*> requests;  // The index is a Request::Kind.
  std::vector<Metric*> refused;   // The index is a Problem::Kind.
};

}  // namespace godwit::coap
