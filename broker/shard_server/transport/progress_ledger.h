// Remembers how many committed entries each other node has reported, and detects when a later
// process of that node starts with fewer. A node reports only entries that are committed and
// synced. Neither a crash nor a power loss removes such entries, so a store with fewer must be an
// older copy. In a spread cluster the version of the stored state is compared first, because a
// newer state may drop replicas.
//
// The encoding has, for each node: node u64, process 16 bytes, committed u64, had u64. If the top
// bit of the node is set, version u64 follows.
//
// The class is pure, and its owner's thread uses it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "base/bytes.h"
#include "base/ids.h"
#include "broker/shard_server/transport/peer_event.h"

namespace godwit::transport {

class ProgressLedger {
 public:
  struct Entry {
    peer::Id process{};  // The last process of that node that has reported.
    std::uint64_t committed = 0;
    // `had` is the node's earlier count if `process` started on an old copy. Otherwise it is 0.
    std::uint64_t had = 0;
    std::uint64_t version = 0;  // `committed` was counted under this version.
  };

  // An incomplete entry at the end of the bytes is left out.
  [[nodiscard]] static ProgressLedger decode(ByteView bytes);
  [[nodiscard]] Bytes encode() const;

  // Returns true for the first note of a process that started on an old copy.
  [[nodiscard]] bool hear(const ProgressFrom& from);
  [[nodiscard]] Entry of(NodeId node) const;
  void forget(const std::function<bool(NodeId)>& is_gone) {
    std::erase_if(entries_, [&](const auto& one) { return is_gone(one.first); });
  }

 private:
  std::map<NodeId, Entry> entries_;
};

}  // namespace godwit::transport
