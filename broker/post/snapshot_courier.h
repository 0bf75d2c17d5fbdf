// Brings states of shards to replicas that lag too far behind: reads a chunk, hands it over, and
// waits until the other side has written it. A state of gigabytes never is in memory, and the shard
// thread does not wait for the disk.
//
//   host ──► begin ──► reads chunk 0 ──► Way::send_chunk ──► …
//                      reads chunk 1 ◄── heard: next ◄────── the other node
//   host ◄── Way::ended ◄── heard: complete, or refused; its node is lost, or says nothing
//
// Owner: the post office. Thread: `begin`, `heard` and `lost` any; it reads on its own.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <list>
#include <mutex>
#include <variant>
#include <vector>

#include "base/runner.h"
#include "base/time.h"
#include "broker/host/peers.h"

namespace godwit::post {

// What the other side says of a chunk.
enum class ChunkWord : std::uint8_t { kNext = 1, kComplete, kRefused };

class SnapshotCourier {
 public:
  // Called on the courier's thread.
  class Way {
   public:
    virtual ~Way() = default;
    // False: it does not go out.
    [[nodiscard]] virtual bool send_chunk(NodeId to, ByteView chunk) = 0;
    virtual void ended(const host::SnapshotToSend& snapshot, bool arrived) = 0;
    // This node cannot read the state it is to bring; it ends.
    virtual void unreadable(const storage::StorageError& error) = 0;
  };

  // Both outlive it. `word_deadline`: from a chunk to the word that it is written; the two ways
  // between nodes end apart, so the word may be lost and the chunk not. The time is counted from
  // the last chunk for that node, and is a multiple for a chunk of several times the usual size.
  SnapshotCourier(Way& way, const Clock& clock, Duration word_deadline)
      : way_(way), clock_(clock), word_deadline_(word_deadline) {}
  ~SnapshotCourier() { stop(); }
  SnapshotCourier(const SnapshotCourier&) = delete;
  SnapshotCourier& operator=(const SnapshotCourier&) = delete;

  void start();
  // What is on its way ends untold. Before the store does.
  void stop();

  void begin(host::SnapshotToSend snapshot);
  // Snapshot 0: any, for the chunk could not be read.
  void heard(NodeId by, replica::SnapshotId snapshot, ChunkWord word);
  // Something on the way there may be lost.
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
  using Event = std::variant<host::SnapshotToSend, Heard, Lost>;
  struct Transfer {
    host::SnapshotToSend snapshot;
    Instant deadline;
    std::size_t chunk_bytes = 0;  // The size of the chunk that is on its way.
  };
  using Transfers = std::list<Transfer>;

  void post(Event event);
  void run();
  // Waits, but not for long while something is on its way; false: it is to stop.
  [[nodiscard]] bool take(std::vector<Event>& events);

  void handle(host::SnapshotToSend& snapshot);
  void handle(const Heard& heard);
  void handle(const Lost& lost);
  void give_up_late();
  void renew_deadlines(NodeId to);
  void send_next(Transfers::iterator transfer);
  void end(Transfers::iterator transfer, bool arrived);
  // Those that did not arrive.
  template <class Is>
  void end_those(Is is);

  Way& way_;
  const Clock& clock_;
  const Duration word_deadline_;
  Transfers transfers_;  // The courier's thread's.

  std::mutex mutex_;
  std::condition_variable wake_;
  std::vector<Event> events_;  // Guarded by mutex_.
  bool stopping_ = false;      // Guarded by mutex_.

  ThreadRunner thread_;
};

}  // namespace godwit::post
