// The metrics of the streams between nodes, as events. docs/operations/metrics.md describes them.
//
// Thread: each peer thread has its own Probe, with its own rows in the sheet.
#pragma once

#include <array>

#include "base/encoding/edge_ids.h"
#include "base/telemetry/metrics.h"
#include "cluster/peer/ports/receiver.h"
#include "cluster/peer/wire/refusal.h"

namespace godwit::peer {

class Probe {
 public:
  explicit Probe(MetricSheet& sheet);

  void peer_is_up(NodeId node) { (is_edge(node) ? edges_up_ : up_)->increment(); }
  void peer_is_down(NodeId node) { (is_edge(node) ? edges_up_ : up_)->decrement(); }
  void peers_refusing(std::int64_t more) { refusing_->add(more); }
  void dial_failed() { failed_dials_->increment(); }
  void refused(Refusal why) { refused_[static_cast<std::size_t>(why)]->increment(); }
  void ended(Outcome how) { sends_[static_cast<std::size_t>(how)]->increment(); }
  void batch_sent(StreamKind stream, std::size_t bytes) {
    sent_batches_[static_cast<std::size_t>(stream)]->increment();
    sent_bytes_[static_cast<std::size_t>(stream)]->add(static_cast<std::int64_t>(bytes));
  }
  void batch_received(StreamKind stream, std::size_t bytes) {
    received_bytes_[static_cast<std::size_t>(stream)]->add(static_cast<std::int64_t>(bytes));
  }
  // The Receiver has no room, so the stream is paused.
  void receiver_was_full() { receiver_full_->increment(); }

 private:
  Metric* up_;
  Metric* edges_up_;
  Metric* refusing_;
  Metric* failed_dials_;
  Metric* receiver_full_;
  std::array<Metric*, kRefusals> refused_{};
  std::array<Metric*, kOutcomes> sends_{};
  std::array<Metric*, kStreams> sent_batches_{};
  std::array<Metric*, kStreams> sent_bytes_{};
  std::array<Metric*, kStreams> received_bytes_{};
};

}  // namespace godwit::peer
