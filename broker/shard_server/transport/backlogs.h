// Counts the bytes on each raft stream that the other node has not confirmed. Heartbeats wait
// behind them.
//
// Thread: any. The shard server's thread sends, the peer thread confirms and a third thread reads,
// so a mutex guards the counts.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <vector>

#include "base/ids.h"

namespace godwit::transport {

class Backlogs {
 public:
  // A link of 10 Mbit/s needs one heartbeat interval for this many bytes.
  static constexpr std::int64_t kLongBytes = std::int64_t{256} << 10U;

  void add(NodeId node, std::int64_t bytes) {
    const std::lock_guard lock(mutex_);
    streams_[node].bytes += bytes;
  }
  // Delay notes go only to a node that is up and understands them.
  void set_listens(NodeId node, bool listens) {
    const std::lock_guard lock(mutex_);
    streams_[node].listens = listens;
  }

  // Returns the listening nodes with a backlog of at least `bytes`.
  [[nodiscard]] std::vector<NodeId> at_least(std::int64_t bytes) const {
    std::vector<NodeId> nodes;
    const std::lock_guard lock(mutex_);
    for (const auto& [node, stream] : streams_) {
      if (stream.listens && stream.bytes >= bytes) {
        nodes.push_back(node);
      }
    }
    return nodes;
  }

 private:
  struct Stream {
    std::int64_t bytes = 0;
    bool listens = false;
  };

  mutable std::mutex mutex_;
  std::map<NodeId, Stream> streams_;  // Guarded by mutex_.
};

}  // namespace godwit::transport
