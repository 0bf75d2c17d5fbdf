// PeerEvent carries data from other nodes, and the outcomes of sends, to the shard server's thread.
// The comment beside each type names the function of shard_server::ShardServer that handles it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "broker/records/peers/peer_batch.h"
#include "broker/shard_server/transport/progress_note.h"
#include "cluster/membership/report.h"
#include "cluster/peer/wire/hello.h"
#include "cluster/peer/wire/refusal.h"
#include "cluster/raft/types/ids.h"
#include "cluster/replica/ports/transport.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"

namespace godwit::transport {

struct FrameFrom {  // receive
  NodeId node;
  replica::Frame frame;
};
struct BatchFrom {  // receive
  NodeId node;
  records::PeerBatch peer_batch;
};
struct ChunkFrom {  // receive_chunk; after a refusal, call PeerTransport::refuse
  NodeId node;
  Bytes chunk;
};
struct Met {  // The streams to this node are up. broker/node handles this event.
  peer::Identity peer;
  std::uint32_t version = 0;  // The peer version that both nodes speak.
};
struct Parted {  // The streams to this address are down. broker/node handles this event too.
  std::string address;
  std::optional<peer::Refusal> refusal;  // Set if they were refused at their start.
};
struct ReportFrom {  // members().hear
  std::string address;
  peer::Id process{};
  membership::Report report;
};
struct ProgressFrom {  // broker/node handles this event too.
  NodeId node;
  peer::Id process{};
  ProgressNote note;
};
struct Unreachable {  // unreachable
  NodeId node;
};
struct Delayed {  // delayed
  NodeId node;    // 0 stands for this node.
};
struct SnapshotSent {  // snapshot_sent
  replica::SnapshotId id;
  raft::GroupId group;
  raft::ReplicaId to;
  std::optional<raft::LogPosition> sent;  // Empty if the snapshot did not arrive.
  bool is_unreadable = false;             // members().cannot_send
};
using PeerEvent = std::variant<FrameFrom, BatchFrom, ChunkFrom, Met, Parted, ReportFrom,
                               ProgressFrom, Unreachable, Delayed, SnapshotSent>;

// This port takes the events for the shard server's thread. Its functions must not block. Thread:
// the peer threads, the snapshot sender's thread and the shard server's thread call them.
class PeerEventReceiver {
 public:
  virtual ~PeerEventReceiver() = default;
  // While this returns false, incoming data waits at its sender. Events that must not be lost are
  // still reported.
  [[nodiscard]] virtual bool has_room() const = 0;
  // Takes the events in order.
  virtual void hear(std::vector<PeerEvent> events) = 0;
};

}  // namespace godwit::transport
