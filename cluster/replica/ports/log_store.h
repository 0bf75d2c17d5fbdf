// LogStore is the port through which consensus uses the disk.
#pragma once

#include <vector>

#include "base/ids.h"
#include "cluster/raft/types/ready.h"

namespace godwit::replica {

// Counts the writes of one driver, in order.
struct WriteNumberTag;
using WriteNumber = StrongId<WriteNumberTag, std::uint64_t>;

// One persist request of one group. The messages that wait for it stay with the driver.
struct GroupWrite {
  raft::GroupId group;
  raft::ReplicaId replica;
  raft::Persist persist;
};

// Thread: the shard thread; replies reach it through the driver's mailbox. CommitQueue implements
// this port for the commit thread (P-15), and the simulator has its own implementation.
class LogStore {
 public:
  virtual ~LogStore() = default;

  // Writes all requests of one turn, in order. They become durable atomically, and not before
  // earlier writes; then Driver::written is called. Hard state is also synced to the end marker
  // before that call (P-13). An error ends the process: a write cannot report a failure.
  virtual void write(WriteNumber number, std::vector<GroupWrite> writes) = 0;
  // Reads entries back for a follower; the reply goes to Driver::fetched. It has the true position
  // of the entry before the first (if that entry is compacted, this is the end of the durable
  // state), or no entries if the first is gone. After a wrong position the fetch repeats forever.
  virtual void fetch(raft::GroupId group, const raft::Fetch& fetch) = 0;
  // Allows the entries up to `last` to be removed: the state machine's durable state covers them.
  virtual void compact(raft::GroupId group, raft::LogIndex last) = 0;
  // Tells the end marker that the log is durable up to `durable`, at most every 100 ms (P-13).
  virtual void mark(raft::GroupId group, raft::LogPosition durable) = 0;
};

}  // namespace godwit::replica
