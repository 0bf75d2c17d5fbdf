// Sends snapshots of shards to replicas that lag too far behind. It reads a chunk, sends it, and
// waits until the other node has written it. A snapshot of gigabytes is thus never in memory as a
// whole, and the shard thread does not wait for the disk.
//
//   shard server ──► begin ──► read a chunk ──► Way::send_chunk ──► the other node
//                                   ▲                                     │
//                                   └──────────── heard: next ◄───────────┤
//   shard server ◄── Way::ended ◄── heard: complete or refused ◄──────────┘
//
// A transfer also ends when the other node is unreachable or does not reply in time.
//
// Owner: the PeerTransport. Thread: any for `begin`, `heard` and `lost`; chunks are read on the
// snapshot sender's own thread.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <list>
#include <mutex>
#include <variant>
#include <vector>

#include "base/threads/runner.h"
#include "base/time.h"
#include "broker/shard_server/peers/peers.h"

namespace godwit::transport {

// ChunkWord is the receiver's reply to a chunk.
enum class ChunkWord : std::uint8_t { kNext = 1, kComplete, kRefused };

class SnapshotSender {
 public:
  // The snapshot sender calls these functions on its own thread.
  class Way {
   public:
    virtual ~Way() = default;
    // Returns false if the chunk is not sent.
    [[nodiscard]] virtual bool send_chunk(NodeId to, ByteView chunk) = 0;
    virtual void ended(const shard_server::SnapshotToSend& snapshot, bool arrived) = 0;
    // Reports that this node cannot read the snapshot. The transfer ends.
    virtual void unreadable(const storage::StorageError& error) = 0;
  };

  struct Limits {
    // This is the timeout for the reply to a chunk. The two directions between nodes fail
    // separately, so the reply may be lost although the chunk arrived. The timeout counts from the
    // last chunk for that node, and is multiplied for a chunk of several times the usual size.
    Duration word_deadline{};
    // All transfers share this rate, which leaves disks, processors and the network to clients.
    std::size_t bytes_per_second = SIZE_MAX;
  };

  // `way` and `clock` outlive the snapshot sender.
  SnapshotSender(Way& way, const Clock& clock, const Limits& limits)
      : way_(way), clock_(clock), limits_(limits) {}
  ~SnapshotSender() { stop(); }
  SnapshotSender(const SnapshotSender&) = delete;
  SnapshotSender& operator=(const SnapshotSender&) = delete;

  void start();
  // Ends all running transfers without reporting them. Call it before the store closes.
  void stop();

  void begin(shard_server::SnapshotToSend snapshot);
  // Passes on a reply. Snapshot 0 means all transfers to that node: it could not decode the chunk.
  void heard(NodeId by, replica::SnapshotId snapshot, ChunkWord word);
  // Ends the transfers to this node, because data sent to it may be lost.
  void lost(NodeId to);

 private:
  struct Heard {
    NodeId by;
    replica::SnapshotId snapshot;
    ChunkWord word;
  };
  struct Lost {
    NodeId to;
  };
  using Event = std::variant<shard_server::SnapshotToSend, Heard, Lost>;
  struct Transfer {
    shard_server::SnapshotToSend snapshot;
    Instant deadline;
    std::size_t chunk_bytes = 0;  // The size of the chunk that is on its way.
    bool is_due = true;           // The other node waits for the next chunk.
  };
  using Transfers = std::list<Transfer>;

  void post(Event event);
  void run();
  // Waits for events, but only briefly while a transfer runs. Returns false when it is time to
  // stop.
  [[nodiscard]] bool take(std::vector<Event>& events);

  void handle(shard_server::SnapshotToSend& snapshot);
  void handle(const Heard& heard);
  void handle(const Lost& lost);
  void give_up_late();
  void renew_deadlines(NodeId to);
  // Sends chunks as far as the rate allows. The transfers take turns.
  void send_due();
  void send_next(Transfers::iterator transfer);
  void end(Transfers::iterator transfer, bool arrived);
  // Ends the transfers for which `is` returns true, and reports them as not arrived.
  template <class Is>
  void end_those(Is is);

  Way& way_;
  const Clock& clock_;
  const Limits limits_;
  Instant next_chunk_ = Instant::min();  // The rate allows no chunk before this time.
  Transfers transfers_;                  // Used only on the snapshot sender's thread.

  std::mutex mutex_;
  std::condition_variable wake_;
  std::vector<Event> events_;  // Guarded by mutex_.
  bool stopping_ = false;      // Guarded by mutex_.

  ThreadRunner thread_;
};

}  // namespace godwit::transport
