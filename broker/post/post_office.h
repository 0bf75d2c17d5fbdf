// Sends what a host says to other nodes, and reads what comes from there: start here.
//
//   PostOffice post({news, clock, metrics}, {});        // The receiver of the node's Peers.
//   post.open(*peers);                                  // Before they connect to anybody.
//   post.send(host.take_to_peers());                    // Each turn.
//
// Owner: the application; ends after the Peers. Threads: README.md.
#pragma once

#include <map>
#include <vector>

#include "base/log.h"
#include "base/metrics.h"
#include "broker/host/peers.h"
#include "broker/post/backlogs.h"
#include "broker/post/letter_parts.h"
#include "broker/post/news.h"
#include "broker/post/probe.h"
#include "broker/post/snapshot_courier.h"
#include "cluster/peer/receiver.h"
#include "cluster/peer/sender.h"

namespace godwit::post {

struct PostSettings {
  std::uint16_t shard_count = 0;  // Of the cluster.
  // For a chunk of a snapshot to be written over there.
  Duration chunk_deadline = std::chrono::minutes(1);
};

class PostOffice final : public peer::Receiver, private SnapshotCourier::Way {
 public:
  // They outlive it. `metrics` belongs to the peer thread.
  struct Ports {
    NewsReceiver& news;
    const Clock& clock;
    MetricSheet& metrics;
    LogSink& log;
  };
  PostOffice(const Ports& ports, const PostSettings& settings)
      : news_(ports.news),
        shard_count_(settings.shard_count),
        probe_(ports.metrics),
        log_(ports.log),
        courier_(*this, ports.clock, settings.chunk_deadline) {}

  // `sender` outlives the next `close`.
  void open(peer::Sender& sender);
  void close() { courier_.stop(); }

  // What does not go out is heard as Unreachable.
  void send(host::ToPeers to_peers);
  // The host has refused this chunk: its snapshot is over.
  void refuse(const ChunkFrom& chunk);
  // The receiver has to speak peer::kProgressLevel. Returns false if the note does not go out.
  [[nodiscard]] bool send_progress(NodeId to, const ProgressNote& note);
  // Tells the other nodes that this one runs although its heartbeats are late: all of them if
  // `is_late`, and otherwise those to which many entries are on their way. Returns whether it has
  // told any. Thread: any.
  [[nodiscard]] bool announce_delay(bool is_late);

 private:
  // Receiver.
  [[nodiscard]] bool receive(peer::Received& received) override;
  void sent(const std::vector<peer::Sent>& outcomes) override;
  void peer_up(const peer::Identity& peer, std::uint32_t level) override;
  void peer_down(const peer::Identity& peer) override;
  // Way.
  [[nodiscard]] bool send_chunk(NodeId to, ByteView chunk) override;
  void ended(const host::SnapshotToSend& snapshot, bool arrived) override;
  void unreadable(const storage::StorageError& error) override;

  // Each false: it does not go out.
  [[nodiscard]] bool post(NodeId to, peer::StreamKind stream, std::uint16_t kind, ByteView body);
  [[nodiscard]] bool send_frame(NodeId to, const replica::Frame& frame);
  [[nodiscard]] bool send_messages(NodeId to, peer::Frames& frames);
  [[nodiscard]] bool send_letter(host::LetterTo letter);
  [[nodiscard]] bool send_word(NodeId to, replica::SnapshotId snapshot, ChunkWord word);

  // Each false: it cannot be read.
  [[nodiscard]] bool read(const peer::Received& received, std::vector<News>& news);
  [[nodiscard]] bool read_letter(NodeId from, const peer::Frame& frame, std::vector<News>& news);
  [[nodiscard]] bool read_status(const peer::Received& received, const peer::Frame& frame,
                                 std::vector<News>& news);
  [[nodiscard]] bool read_word(NodeId from, const peer::Frame& frame);

  NewsReceiver& news_;
  const std::uint16_t shard_count_;
  Probe probe_;
  const Log log_;
  peer::Sender* sender_ = nullptr;         // From `open` on.
  std::map<NodeId, LetterParts> letters_;  // That come; the peer thread's.
  Backlogs backlogs_;
  SnapshotCourier courier_;
};

}  // namespace godwit::post
