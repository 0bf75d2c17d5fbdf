// What has come from other nodes, and what became of what was sent there, on its way to the host's
// thread. Each is for the function of host::Host that stands beside it.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "broker/post/progress_note.h"
#include "broker/records/letter.h"
#include "cluster/peer/hello.h"
#include "cluster/raft/ids.h"
#include "cluster/replica/snapshot_chunk.h"
#include "cluster/replica/transport.h"

namespace godwit::post {

struct FrameFrom {  // receive
  NodeId node;
  replica::Frame frame;
};
struct LetterFrom {  // receive
  NodeId node;
  records::Letter letter;
};
struct ChunkFrom {  // receive_chunk; if that refuses it: PostOffice::refuse
  NodeId node;
  Bytes chunk;
};
struct Met {  // For whoever keeps account of the nodes: the streams to it are there.
  peer::Identity peer;
  std::uint32_t level = 0;  // The feature level that both nodes speak.
};
struct ProgressFrom {  // This goes to whoever keeps account of the nodes too.
  NodeId node;
  peer::Id process{};
  ProgressNote note;
};
struct Unreachable {  // unreachable
  NodeId node;
};
struct Delayed {  // delayed
  NodeId node;
};
struct SnapshotSent {  // snapshot_sent
  replica::SnapshotId id;
  raft::GroupId group;
  raft::ReplicaId to;
  std::optional<raft::LogPosition> sent;  // Nothing: it did not arrive.
};
using News = std::variant<FrameFrom, LetterFrom, ChunkFrom, Met, ProgressFrom, Unreachable, Delayed,
                          SnapshotSent>;

// Thread: the peer thread's, the courier's and the host's; must not block.
class NewsReceiver {
 public:
  virtual ~NewsReceiver() = default;
  // False: what comes waits at its sender. What has to be told is told anyway.
  [[nodiscard]] virtual bool has_room() const = 0;
  // In order.
  virtual void hear(std::vector<News> news) = 0;
};

}  // namespace godwit::post
