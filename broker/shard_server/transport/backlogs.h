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
#include "cluster/peer/wire/hello.h"

namespace godwit::transport {

class Backlogs {
 public:
  // A link of 10 Mbit/s needs one heartbeat interval for this many bytes.
  static constexpr std::int64_t kLongBytes = std::int64_t{256} << 10U;

  void add(NodeId node, std::int64_t bytes) {
    const std::lock_guard lock(mutex_);
    streams_[node].bytes += bytes;
  }
  // Sets the version of the streams to a member; 0 means that they are down.
  void set_version(NodeId node, std::uint32_t version) {
    const std::lock_guard lock(mutex_);
    streams_[node].version = version;
    // Edge nodes and guests have ever new ids.
    std::erase_if(streams_,
                  [](const auto& one) { return one.second.version == 0 && one.second.bytes == 0; });
  }
  [[nodiscard]] std::uint32_t version(NodeId node) {
    const std::lock_guard lock(mutex_);
    return streams_[node].version;
  }

  // Returns the nodes that understand delay notes and have a backlog of at least `bytes`.
  [[nodiscard]] std::vector<NodeId> at_least(std::int64_t bytes) const {
    std::vector<NodeId> nodes;
    const std::lock_guard lock(mutex_);
    for (const auto& [node, stream] : streams_) {
      if (stream.version >= peer::kDelayVersion && stream.bytes >= bytes) {
        nodes.push_back(node);
      }
    }
    return nodes;
  }

 private:
  struct Stream {
    std::int64_t bytes = 0;
    std::uint32_t version = 0;
  };

  mutable std::mutex mutex_;
  std::map<NodeId, Stream> streams_;  // Guarded by mutex_.
};

}  // namespace godwit::transport
