// Transport is the port to other nodes.
#pragma once

#include <span>
#include <vector>

#include "base/ids.h"
#include "cluster/raft/types/message.h"

namespace godwit::replica {

// A frame holds the messages of all groups for one node in one turn. Heartbeats of all groups are
// due in the same turn, so they share a frame.
struct Frame {
  std::vector<raft::Message> messages;
};

// The shard thread calls this port. RaftSender (broker/shard_server) and the simulator implement
// it.
class Transport {
 public:
  virtual ~Transport() = default;

  // Never blocks and never fails: a lost frame is reported through Driver::unreachable.
  virtual void send(NodeId to, Frame frame) = 0;
  // Returns false if the program of `to` would apply one of these entries wrongly. The driver then
  // sends snapshots instead, until one covers that entry.
  [[nodiscard]] virtual bool may_send(NodeId /*to*/, raft::GroupId /*group*/,
                                      std::span<const raft::Entry> /*entries*/) const {
    return true;
  }
  // Sends a snapshot of any size, separately from the frames. The peer's driver receives `message`,
  // whose body is an InstallSnapshot, when the whole snapshot has arrived. The outcome is reported
  // through Driver::snapshot_sent.
  virtual void send_snapshot(NodeId to, raft::Message message) = 0;
};

}  // namespace godwit::replica
