#include "cluster/peer/probe.h"

namespace godwit::peer {
namespace {

constexpr auto kCounter = MetricKind::kCounter;

// Adds one row for each value of a label. `row` describes the metric.
template <std::size_t count, class NameOf>
std::array<Metric*, count> rows_of(MetricSheet& sheet, MetricName row, NameOf name) {
  std::array<Metric*, count> rows{};
  for (std::size_t i = 0; i < count; ++i) {
    row.label_value = name(i);
    rows[i] = &sheet.add(row);
  }
  return rows;
}

auto stream_rows(MetricSheet& sheet, std::string_view name, std::string_view help) {
  return rows_of<kStreams>(sheet, {kCounter, name, help, "stream"},
                           [](std::size_t i) { return name_of(static_cast<StreamKind>(i)); });
}

}  // namespace

Probe::Probe(MetricSheet& sheet)
    : up_(&sheet.add(
          {MetricKind::kGauge, "godwit_peers_up", "Storage nodes that can be sent to."})),
      edges_up_(&sheet.add(
          {MetricKind::kGauge, "godwit_edge_peers_up", "Edge nodes that can be sent to."})),
      refusing_(&sheet.add({MetricKind::kGauge, "godwit_peers_refusing",
                            "Nodes that refused the last attempt of this node to connect."})),
      failed_dials_(&sheet.add({kCounter, "godwit_peer_dials_failed_total",
                                "Attempts to reach a node that did not get all streams."})),
      receiver_full_(&sheet.add({kCounter, "godwit_peer_receiver_full_total",
                                 "Batches that had to wait because this node is busy."})),
      refused_(rows_of<kRefusals>(
          sheet,
          {kCounter, "godwit_peer_refused_total", "Streams of other nodes refused.", "reason"},
          [](std::size_t i) { return name_of(static_cast<Refusal>(i)); })),
      sends_(rows_of<kOutcomes>(sheet,
                                {kCounter, "godwit_peer_sends_total",
                                 "Sends to other nodes, by how they ended.", "outcome"},
                                [](std::size_t i) { return name_of(static_cast<Outcome>(i)); })),
      sent_batches_(
          stream_rows(sheet, "godwit_peer_sent_batches_total", "Batches sent to other nodes.")),
      sent_bytes_(stream_rows(sheet, "godwit_peer_sent_bytes_total", "Bytes sent to other nodes.")),
      received_bytes_(stream_rows(sheet, "godwit_peer_received_bytes_total",
                                  "Bytes received from other nodes.")) {}

std::string_view name_of(Outcome outcome) {
  constexpr std::array<std::string_view, kOutcomes> kNames = {"delivered", "lost", "not_connected",
                                                              "no_room", "too_large"};
  return kNames[static_cast<std::size_t>(outcome)];
}

}  // namespace godwit::peer
