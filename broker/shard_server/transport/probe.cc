#include "broker/shard_server/transport/probe.h"

namespace godwit::transport {

Probe::Probe(MetricSheet& sheet)
    : peer_batches_(&sheet.add({.kind = MetricKind::kCounter,
                                .name = "godwit_cluster_letters_received_total",
                                .help = "Peer batches received from other nodes."})),
      unreadable_(&sheet.add({.kind = MetricKind::kCounter,
                              .name = "godwit_cluster_unreadable_total",
                              .help = "What came from other nodes and could not be read."})),
      refused_from_edges_(
          &sheet.add({.kind = MetricKind::kCounter,
                      .name = "godwit_cluster_edge_sends_refused_total",
                      .help = "What came from edge nodes and may come only from storage nodes."})) {
}

}  // namespace godwit::transport
