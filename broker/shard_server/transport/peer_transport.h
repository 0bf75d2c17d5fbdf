// Sends a shard server's output to other nodes, and decodes what they send to this node.
//
//   PeerTransport transport({events, clock, metrics, log}, settings);  // The Peers' receiver.
//   transport.open(*peers);                        // Before the Peers connect to any node.
//   transport.send(shard_server.take_to_peers());  // In each turn.
//
// Owner: the application, which destroys the transport after the Peers. Threads: see README.md.
#pragma once

#include <map>
#include <mutex>
#include <vector>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/shard_server/peers/peers.h"
#include "broker/shard_server/transport/backlogs.h"
#include "broker/shard_server/transport/batch_parts.h"
#include "broker/shard_server/transport/calls.h"
#include "broker/shard_server/transport/peer_event.h"
#include "broker/shard_server/transport/probe.h"
#include "broker/shard_server/transport/snapshot_sender.h"
#include "cluster/membership/codec.h"
#include "cluster/peer/ports/receiver.h"
#include "cluster/peer/ports/sender.h"

namespace godwit::transport {

struct TransportSettings {
  std::uint16_t shard_count = 0;  // Number of shards in the cluster.
  std::vector<membership::Address> seeds;
  // The other node must write a chunk of a snapshot within this time.
  Duration chunk_deadline = std::chrono::minutes(1);
  std::size_t snapshot_bytes_per_second = SIZE_MAX;  // Limit for all snapshots together.
  // The peer threads encode frames and peer batches. That costs a little more, but relieves the
  // shard server's thread.
  bool encodes_on_peer_threads = false;
};

class PeerTransport final : public peer::Receiver, private SnapshotSender::Way {
 public:
  // The ports outlive the PeerTransport. `metrics` belongs to the peer threads.
  struct Ports {
    PeerEventReceiver& receiver;
    const Clock& clock;
    MetricSheet& metrics;
    LogSink& log;
  };
  PeerTransport(const Ports& ports, const TransportSettings& settings)
      : receiver_(ports.receiver),
        shard_count_(settings.shard_count),
        encodes_on_peer_threads_(settings.encodes_on_peer_threads),
        shape_{settings.seeds, settings.shard_count + 1U},
        probe_(ports.metrics),
        log_(ports.log),
        calls_([this](NodeId to, ByteView body) { return send_call(to, body); },
               static_cast<std::uint64_t>(ports.clock.now().time_since_epoch().count())),
        snapshot_sender_(*this, ports.clock,
                         {settings.chunk_deadline, settings.snapshot_bytes_per_second}) {}

  // `sender` outlives the next `close`.
  void open(peer::Sender& sender);
  void close() { snapshot_sender_.stop(); }

  // A failed send is reported as Unreachable.
  void send(shard_server::ToPeers to_peers);
  // Tells the sending node that the shard server has refused this chunk, which ends the transfer.
  void refuse(const ChunkFrom& chunk);
  // Sends a progress note. `to` must support peer::kProgressVersion. Returns false if the note is
  // not sent.
  [[nodiscard]] bool send_progress(NodeId to, const ProgressNote& note);
  // Sends a delay note, which says that this node runs although its heartbeats are late. The note
  // goes to all nodes if `is_late`, and otherwise only to nodes with a long backlog of entries.
  // Returns whether any note was sent. Thread: any.
  [[nodiscard]] bool announce_delay(bool is_late);
  [[nodiscard]] Calls& calls() { return calls_; }

 private:
  // These functions implement peer::Receiver.
  [[nodiscard]] bool receive(peer::Received& received) override;
  void sent(const std::vector<peer::Sent>& outcomes) override;
  void peer_up(const peer::Identity& peer, std::uint32_t version) override;
  void peer_down(const peer::Identity& peer) override;
  void dial_failed(const std::string& address, std::optional<peer::Refusal> why) override;
  // These functions implement SnapshotSender::Way.
  [[nodiscard]] bool send_chunk(NodeId to, ByteView chunk) override;
  void ended(const shard_server::SnapshotToSend& snapshot, bool arrived) override;
  void unreadable(const storage::StorageError& error) override;

  // The frame and the peer batches of one turn for one node. Raft's window and the unread bytes of
  // the peer session bound those that wait for a peer thread.
  struct Output {
    replica::Frame frame;
    std::vector<records::PeerBatch> peer_batches;
  };

  // Each of these returns false if the data is not sent.
  [[nodiscard]] bool pass_on(NodeId to, Output output);
  [[nodiscard]] bool send_output(NodeId to, Output& output);
  [[nodiscard]] bool post(NodeId to, peer::StreamKind stream, std::uint16_t kind, ByteView body);
  [[nodiscard]] bool send_call(NodeId to, ByteView body);
  [[nodiscard]] bool send_frame(NodeId to, const replica::Frame& frame);
  [[nodiscard]] bool send_messages(NodeId to, peer::Frames& frames);
  [[nodiscard]] bool send_peer_batch(shard_server::BatchTo peer_batch);
  [[nodiscard]] bool send_word(NodeId to, replica::SnapshotId snapshot, ChunkWord word);

  // Each of these returns false if the data cannot be decoded.
  [[nodiscard]] bool read(const peer::Received& received, std::vector<PeerEvent>& events);
  [[nodiscard]] bool read_data(const peer::Received& received, std::vector<PeerEvent>& events);
  [[nodiscard]] bool read_peer_batch(NodeId from, BatchParts& parts, const peer::Frame& frame,
                                     std::vector<PeerEvent>& events);
  [[nodiscard]] bool read_note(NodeId from, const peer::Frame& frame,
                               std::vector<PeerEvent>& events) const;
  [[nodiscard]] bool read_status(const peer::Received& received, const peer::Frame& frame,
                                 std::vector<PeerEvent>& events);
  [[nodiscard]] bool read_report(const peer::Received& received, const peer::Frame& frame,
                                 std::vector<PeerEvent>& events);
  [[nodiscard]] bool read_word(NodeId from, const peer::Frame& frame);

  PeerEventReceiver& receiver_;
  const std::uint16_t shard_count_;
  const bool encodes_on_peer_threads_;
  const membership::Shape shape_;
  Probe probe_;
  const Log log_;
  peer::Sender* sender_ = nullptr;  // Set by `open`.
  // A peer thread takes a node's entry out while it decodes, so the mutex guards only the map.
  std::mutex parts_mutex_;
  std::map<NodeId, BatchParts> incoming_parts_;
  Backlogs backlogs_;
  Calls calls_;
  SnapshotSender snapshot_sender_;
};

}  // namespace godwit::transport
