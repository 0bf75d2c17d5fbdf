#include "broker/net/datagrams/datagram_probe.h"

namespace godwit::net {
namespace {

template <std::size_t count>
std::array<Metric*, count> labelled_rows(MetricSheet& sheet, MetricName row,
                                         const char* const (&values)[count]) {
  std::array<Metric*, count> rows{};
  for (std::size_t i = 0; i < count; ++i) {
    row.label_value = values[i];
    rows[i] = &sheet.add(row);
  }
  return rows;
}

}  // namespace

DatagramProbe::DatagramProbe(MetricSheet& sheet)
    : received_(&sheet.add(
          {MetricKind::kCounter, "godwit_udp_received_total", "Datagrams read from UDP sockets."})),
      sent_(&sheet.add(
          {MetricKind::kCounter, "godwit_udp_sent_total", "Datagrams that UDP sockets took."})),
      cookies_(&sheet.add({MetricKind::kCounter, "godwit_dtls_cookies_total",
                           "ClientHellos that were answered with a cookie."})),
      unfinished_(&sheet.add({MetricKind::kGauge, "godwit_dtls_handshakes_unfinished",
                              "DTLS handshakes now under way."})),
      peers_(&sheet.add(
          {MetricKind::kGauge, "godwit_dtls_peers", "Peers that now have a DTLS association."})),
      resumed_(&sheet.add({MetricKind::kCounter, "godwit_dtls_resumed_total",
                           "Finished DTLS handshakes that have resumed a session."})),
      dropped_(labelled_rows(sheet,
                             {MetricKind::kCounter, "godwit_udp_dropped_total",
                              "Datagrams and DTLS records that were dropped.", "reason"},
                             {"too_large", "address", "receive_buffer", "send_queue", "send_failed",
                              "bad_record", "no_association", "handshake_input"})),
      handshakes_(labelled_rows(sheet,
                                {MetricKind::kCounter, "godwit_dtls_handshakes_total",
                                 "DTLS handshakes, by how they ended.", "outcome"},
                                {"done", "failed", "late", "crowded_out", "abandoned"})),
      closed_(labelled_rows(
          sheet,
          {MetricKind::kCounter, "godwit_dtls_closed_total", "DTLS associations that have ended.",
           "reason"},
          {"by_peer", "failed", "replaced", "crowded_out", "key_removed", "revoked"})) {}

}  // namespace godwit::net
